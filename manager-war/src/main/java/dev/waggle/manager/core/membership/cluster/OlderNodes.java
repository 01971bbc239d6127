package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.decision.NodeNames;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RemoteClient;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.JoinRequest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Refuses the join or promotion of a node that lacks a {@link Feature} which the swarm uses. */
public final class OlderNodes {
  private OlderNodes() {}

  /** Why the node cannot be given that role; empty if it can. */
  public static Optional<Rejection> refusal(ClusterState state, Node node, Role wanted) {
    if (wanted != Role.MANAGER || node.spec().wantedRole() == wanted) {
      return Optional.empty();
    }
    Optional<Feature> lacking = unversionedFeature(state).filter(used -> !node.supports(used));
    if (lacking.isPresent()) {
      return Optional.of(Features.unsupportedBy(List.of(node), lacking.get()));
    }
    return canManage(state, node)
        ? Optional.empty()
        : Optional.of(
            Rejection.failedPrecondition(
                "node "
                    + NodeNames.of(List.of(node))
                    + " has not reported a version that can read this swarm's state: upgrade and start it, then promote it"));
  }

  /** Why the machine cannot join in that role, apart from what {@link #withFormatCheck} checks. */
  public static Optional<Rejection> refusal(ClusterState state, JoinRequest request, Role role) {
    // Only versions with autolock, remote clients and root rotation send this field.
    if (request.greeting().isPresent()) {
      return Optional.empty();
    }
    if (state.cluster().filter(Cluster::rootRotationInProgress).isPresent()) {
      return Optional.of(
          Rejection.failedPrecondition(
              "the root CA is being rotated, and this node's version of Waggle does not"
                  + " support that: upgrade it, or join after the rotation"));
    }
    Optional<Feature> feature = unversionedFeature(state);
    if (feature.isEmpty() || role != Role.MANAGER) {
      return Optional.empty();
    }
    return Optional.of(
        Rejection.failedPrecondition(
            "this swarm uses "
                + feature.get().subject()
                + ", which this node's version does not support: upgrade it, or join as a worker"));
  }

  /**
   * Wraps an admission to check and record the node's supported format in the same round, so that
   * the swarm's format cannot rise in between.
   *
   * @param readsFormat the highest state format that the node can read
   */
  public static Command<Admitted> withFormatCheck(
      Role role, OptionalLong readsFormat, Command<Admitted> admission) {
    return (draft, context) -> {
      if (role == Role.MANAGER && !canRead(readsFormat, draft.state())) {
        return Verdict.refused(
            Rejection.failedPrecondition(
                "this node's version cannot read the swarm's state: upgrade it, or join as a worker"));
      }
      if (readsFormat.orElse(0) < Feature.EXTERNAL_CA.format()
          && draft
              .state()
              .cluster()
              .filter(one -> !one.spec().externalCas().isEmpty())
              .isPresent()) {
        return Verdict.refused(
            Rejection.failedPrecondition(
                "this swarm has an external CA, which this node's version does not support: upgrade it"));
      }
      return admission
          .decide(draft, context)
          .then(admitted ->
              ClusterCommands.withNode(
                  draft,
                  admitted.nodeId(),
                  node -> {
                    draft.put(
                        node.withBookkeeping(node.bookkeeping().withReadsFormat(readsFormat)));
                    return Verdict.accepted(admitted);
                  }));
    };
  }

  /**
   * Requires support for external CAs on all nodes. Even an older worker misreads the dates that
   * such a CA writes, and may renew endlessly.
   */
  static Optional<Rejection> requireExternalCa(Draft draft, DecisionContext context) {
    List<Node> older =
        draft.state().nodes().stream()
            .filter(node ->
                !node.supports(Feature.EXTERNAL_CA)
                    && !node.id().value().equals(context.leaderNode()))
            .toList();
    return older.isEmpty()
        ? Features.require(draft, context, Feature.EXTERNAL_CA)
        : Optional.of(
            Rejection.failedPrecondition(
                "an external CA needs a version that supports it on every node: upgrade and start, or remove "
                    + NodeNames.of(older)));
  }

  /** Whether the version that the node last reported can read the state. */
  static boolean canManage(ClusterState state, Node node) {
    return canRead(node.bookkeeping().readsFormat(), state);
  }

  private static boolean canRead(OptionalLong reported, ClusterState state) {
    return reported.orElse(Features.BASE_FORMAT) >= Features.format(state);
  }

  /**
   * Returns a feature in use that the state's format number does not cover. An older manager would
   * store the unlock key unencrypted, or drop the remote clients.
   */
  private static Optional<Feature> unversionedFeature(ClusterState state) {
    return state
        .cluster()
        .map(Cluster::bookkeeping)
        .filter(internal ->
            internal.unlockKey().isPresent()
                || !internal.clients().stream().allMatch(RemoteClient::revoked))
        .map(internal ->
            internal.unlockKey().isPresent() ? Feature.AUTOLOCK : Feature.REMOTE_CLIENTS);
  }
}
