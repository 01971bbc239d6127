package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.agents.logs.LogSettings;
import dev.waggle.manager.core.rules.network.DefaultEncryption;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.JoinTokens;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.ClusterSpec;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Commands that create and update the cluster object, and admit nodes. */
public final class ClusterCommands {
  private ClusterCommands() {}

  /**
   * Writes the cluster object and its first node. Idempotent, so that a manager that crashed during
   * init can repeat it.
   *
   * @throws RejectedException when the spec is faulty
   */
  public static Command<ClusterId> create(NewCluster newCluster) {
    newCluster.spec().ifPresent(ClusterSpecs::checkInitial);
    return (draft, context) -> create(newCluster, draft, context);
  }

  /**
   * Changes the settings and the join tokens.
   *
   * @param version that the client read
   * @param spec the whole new spec
   * @throws RejectedException when the spec is faulty
   */
  public static Command<ClusterId> update(long version, ClusterSpec spec, TokenRotation rotation) {
    ClusterSpecs.check(spec);
    return Command.of(
        ClusterId::new,
        (draft, context) ->
            withCluster(
                draft, cluster -> update(cluster, version, spec, rotation, draft, context)));
  }

  /** Admits a machine whose token has been verified. Has no effect if the node exists. */
  public static Command<Admitted> admit(NewNode joining) {
    return (draft, context) ->
        withCluster(draft, cluster -> admit(cluster, joining, draft, context));
  }

  /**
   * Records a node's renewed certificate.
   *
   * @param certificatePem the new certificate together with the previous one
   * @param raftAddr the node's Raft address; stored only for a manager
   */
  public static Command<NodeId> recordRenewal(
      NodeId id, String certificatePem, Optional<String> raftAddr) {
    return (draft, context) ->
        withNode(
            draft,
            id,
            node -> {
              Node.Bookkeeping internal = node.bookkeeping();
              Optional<String> raftId = internal.raftId();
              Node.Bookkeeping withAddr =
                  raftId.isEmpty()
                      ? internal
                      : internal.withRaft(raftId, raftAddr.or(internal::raftAddr));
              draft.put(
                  node.withBookkeeping(
                          withAddr
                              .withCertificatePem(certificatePem)
                              .withCertifiedEpoch(OptionalLong.of(epoch(draft)))
                              .withCertificateEndedMillis(OptionalLong.empty()))
                      .withUpdatedAt(context.wallClock()));
              return Verdict.accepted(id);
            });
  }

  private static Verdict<ClusterId> create(
      NewCluster newCluster, Draft draft, DecisionContext context) {
    Optional<Cluster> existing = draft.state().cluster();
    if (existing.isPresent()) {
      return existing.get().id().equals(newCluster.id())
          ? Verdict.accepted(newCluster.id())
          : Verdict.refused(
              new Rejection.ByStore(
                  StoreCode.ALREADY_EXISTS,
                  "the Raft log already holds cluster " + existing.get().id()));
    }
    draft.put(NewObjects.cluster(newCluster, context));
    draft.put(
        NewObjects.node(
            newCluster.first(),
            Optional.of(RaftIds.ofFounder(newCluster.first().id())),
            epoch(draft),
            context));
    PredefinedNetworks.make(context).forEach(draft::put);
    return Verdict.accepted(newCluster.id());
  }

  private static Verdict<ClusterId> update(
      Cluster cluster,
      long version,
      ClusterSpec spec,
      TokenRotation rotation,
      Draft draft,
      DecisionContext context) {

    if (!draft.isCurrent(cluster, Autolock.effectiveVersion(cluster, version))) {
      return Verdict.refused(Rejection.outOfSequence());
    }
    Cluster.Bookkeeping internal = cluster.bookkeeping();
    JoinTokens tokens =
        new JoinTokens(
            rotation.worker() ? rotated(internal.workerToken(), context) : internal.workerToken(),
            rotation.manager()
                ? rotated(internal.managerToken(), context)
                : internal.managerToken());
    Cluster updated =
        cluster
            .withSpec(
                // Some clients send no labels back, which must not change Waggle's settings.
                LogSettings.set(
                    DefaultEncryption.set(
                        ClusterSpecs.forUpdate(spec), DefaultEncryption.isOn(draft.state())),
                    LogSettings.of(draft.state())))
            .withJoinTokens(tokens)
            .withBookkeeping(internal.withTokens(tokens.worker(), tokens.manager()))
            .withUpdatedAt(context.wallClock());
    draft.put(
        Autolock.applyUpdate(updated, spec.autoLockManagers(), rotation.unlockKey(), context));
    return Verdict.accepted(cluster.id());
  }

  // The last part of a token has the form of a fresh id: 25 characters of base 36.
  private static String rotated(String token, DecisionContext context) {
    return token.substring(0, token.lastIndexOf('-') + 1) + context.freshId();
  }

  private static Verdict<Admitted> admit(
      Cluster cluster, NewNode joining, Draft draft, DecisionContext context) {
    if (cluster.isRehearsal()) {
      return Verdict.refused(Rehearsals.refusal("no node can join it"));
    }
    Optional<Node> stored = draft.state().nodes().get(joining.id());
    if (stored.isPresent()) {
      return Verdict.accepted(new Admitted(joining.id(), stored.get().bookkeeping().raftId()));
    }
    Optional<String> raftId =
        joining.role() == Role.MANAGER
            ? Optional.of(RaftNumbers.next(draft, cluster, joining.id(), context))
            : Optional.empty();
    draft.put(NewObjects.node(joining, raftId, epoch(draft), context));
    return Verdict.accepted(new Admitted(joining.id(), raftId));
  }

  static long epoch(Draft draft) {
    return draft.state().cluster().map(swarm -> swarm.bookkeeping().epoch()).orElse(0L);
  }

  static <R> Verdict<R> withCluster(Draft draft, Function<Cluster, Verdict<R>> next) {
    return draft
        .state()
        .cluster()
        .map(next)
        .orElseGet(() -> Verdict.refused(Rejection.unavailable(LocalSwarm.MANAGER_NOT_READY)));
  }

  static <R> Verdict<R> withNode(Draft draft, NodeId id, Function<Node, Verdict<R>> next) {
    return draft
        .state()
        .nodes()
        .get(id)
        .map(next)
        .orElseGet(() ->
            Verdict.refused(
                new Rejection.ByStore(StoreCode.NOT_FOUND, "node " + id + " not found")));
  }
}
