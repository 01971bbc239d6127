package dev.waggle.manager.core.cluster;

import dev.waggle.manager.core.decision.Command;
import dev.waggle.manager.core.decision.DecisionContext;
import dev.waggle.manager.core.decision.Verdict;
import dev.waggle.manager.core.network.NetworkUpgrade;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The step to the newest format of the state, {@link Cluster#FORMAT}. An older manager would stop
 * at what only that format has, or drop it. So the first command that stores such a thing takes the
 * step, and only if every manager has reported a version that reads it. From then on no older node
 * becomes a manager.
 */
public final class StateFormat {
  private StateFormat() {}

  /**
   * Raises the swarm to the newest format in this draft, or says why that cannot be done yet.
   *
   * @param feature what needs it, as the subject of the refusal's sentence
   */
  public static Optional<Rejection> require(Draft draft, DecisionContext context, String feature) {
    Optional<Rejection> refusal = refusal(draft.state(), context.leaderNode(), feature);
    if (refusal.isEmpty() && !isNewest(draft.state())) {
      Cluster cluster = draft.state().cluster().orElseThrow();
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withFormat(Cluster.FORMAT)));
    }
    return refusal;
  }

  /**
   * Why {@link #require} would refuse.
   *
   * @param self the node that runs this code, which needs to report nothing
   */
  public static Optional<Rejection> refusal(ClusterState state, String self, String feature) {
    if (isNewest(state)) {
      return Optional.empty();
    }
    List<Node> older =
        OlderManagers.mayLead(state)
            .filter(node -> !node.id().value().equals(self))
            .filter(node -> !reads(node.bookkeeping().readsFormat()))
            .toList();
    if (!older.isEmpty()) {
      return Optional.of(OlderManagers.naming(older, feature));
    }
    // The step from format 1 creates the ingress network, and must not be skipped.
    return state.cluster().isEmpty() || NetworkUpgrade.isAwaited(state)
        ? Optional.of(
            Rejection.failedPrecondition(
                feature
                    + " needs the swarm's upgrade to be complete: start all managers, and try again"))
        : Optional.empty();
  }

  /** Why the node cannot be given that role; empty if it can. */
  static Optional<Rejection> refusal(ClusterState state, Node node, Role wanted) {
    boolean promoted = wanted == Role.MANAGER && node.spec().wantedRole() != wanted;
    return promoted && !canManage(state, node)
        ? Optional.of(
            Rejection.failedPrecondition(
                "node "
                    + RootRotator.names(List.of(node))
                    + " has not reported a version that can read this swarm's state: upgrade and start it, then promote it"))
        : Optional.empty();
  }

  /**
   * The admission of a node, checked and noted in the same round, so that no step of the format
   * comes between.
   *
   * @param readsFormat as its request says
   */
  public static Command<Admitted> admitting(
      Role role, OptionalLong readsFormat, Command<Admitted> admission) {
    return (draft, context) -> {
      if (role == Role.MANAGER && isNewest(draft.state()) && !reads(readsFormat)) {
        return Verdict.refused(
            Rejection.failedPrecondition(
                "this node's version cannot read the swarm's state: upgrade it, or join as a worker"));
      }
      return admission
          .decide(draft, context)
          .then(
              admitted ->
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

  /** Whether the version that the node last reported can read the state. */
  static boolean canManage(ClusterState state, Node node) {
    return !isNewest(state) || reads(node.bookkeeping().readsFormat());
  }

  private static boolean isNewest(ClusterState state) {
    return state.cluster().filter(one -> one.bookkeeping().format() >= Cluster.FORMAT).isPresent();
  }

  private static boolean reads(OptionalLong reported) {
    return reported.orElse(0) >= Cluster.FORMAT;
  }
}
