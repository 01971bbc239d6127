package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What is new is refused, by name, until the nodes that it needs are upgraded. Its first use raises
 * the state's format, which then keeps older nodes from joining and from becoming managers.
 */
public final class UpgradeRule {
  private UpgradeRule() {}

  /**
   * Admits what only managers must know, such as a stored kind. Call it right before the write.
   *
   * @param what its name in the refusal, such as "storing a stack's values"
   * @param since the release that brought it
   */
  public static Optional<Rejection> require(
      Draft draft, DecisionContext context, String what, Release since) {
    return require(draft, context, what, since, _ -> false);
  }

  /**
   * Admits what agents must know too. A node counts even while it is Down or drained.
   *
   * @param mayRunIt whether the node could get a task that uses it
   */
  public static Optional<Rejection> require(
      Draft draft, DecisionContext context, String what, Release since, Predicate<Node> mayRunIt) {
    List<Node> older =
        draft.state().nodes().stream()
            // The leader runs this code, but may not have opened its own session yet.
            .filter(node -> !node.id().value().equals(context.leaderNode()))
            .filter(node -> !reads(node.release(), since.format()))
            .filter(node -> node.mayLead() || mayRunIt.test(node))
            .toList();
    if (!older.isEmpty()) {
      return Optional.of(
          Rejection.failedPrecondition(
              "%s needs Waggle %s on %s: install %s there and start it, or remove the node"
                  .formatted(what, since.text(), NodeNames.of(older), Release.CURRENT.text())));
    }
    Cluster cluster = draft.state().cluster().orElseThrow();
    if (cluster.bookkeeping().format() < since.format()) {
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withFormat(since.format())));
    }
    return Optional.empty();
  }

  /** Checks a join in the round that admits the node, so that the format cannot rise in between. */
  public static <R> Command<R> ifUpgraded(Optional<Release> joining, Command<R> admission) {
    return (draft, context) ->
        readsState(draft.state(), joining)
            ? admission.decide(draft, context)
            : Verdict.refused(tooOld("this node", "join"));
  }

  /** Why the node cannot be given that role; empty if it can. */
  public static Optional<Rejection> promotionRefusal(ClusterState state, Node node, Role wanted) {
    return wanted == Role.MANAGER && !node.mayLead() && !readsState(state, node.release())
        ? Optional.of(tooOld(node.displayName(), "promote it"))
        : Optional.empty();
  }

  /** Whether a node of that release knows all that the state uses. */
  public static boolean readsState(ClusterState state, Optional<Release> release) {
    return state.cluster().stream().allMatch(one -> reads(release, one.bookkeeping().format()));
  }

  /** A node that has not said its release counts as the oldest that may be in the swarm. */
  private static boolean reads(Optional<Release> release, long format) {
    return release.orElse(Release.OLDEST_PEER).format() >= format;
  }

  private static Rejection tooOld(String node, String then) {
    return Rejection.failedPrecondition(
        "this swarm uses what the Waggle on %s does not know: install %s there, then %s"
            .formatted(node, Release.CURRENT.text(), then));
  }
}
