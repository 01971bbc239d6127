package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The grace period for renewing an expired node certificate: 30 days of the swarm's running time.
 * Time in which the whole swarm is off does not count, so the leader records each expiry in cluster
 * time.
 */
public final class LateRenewal {
  static final Duration LIMIT = Duration.ofDays(30);

  private LateRenewal() {}

  /**
   * Returns whether the node's grace period is over. It never ends for a manager, which may hold
   * the last copy of the state.
   */
  public static boolean isOver(ClusterState state, Node node) {
    OptionalLong expired = node.bookkeeping().certificateEndedMillis();
    return node.bookkeeping().raftId().isEmpty()
        && expired.isPresent()
        && state.clusterMillis() - expired.getAsLong() > LIMIT.toMillis();
  }

  /**
   * Returns the nodes whose grace period has begun. An outage of the external CA restarts the
   * period, since no node can renew then. A period that was already over stays over.
   */
  public static Set<NodeId> expiredNodes(
      ClusterState state, Predicate<Node> hasExpired, boolean isCaDown) {
    return state.nodes().stream()
        .filter(node -> !isCaDown || isOver(state, node))
        .filter(hasExpired)
        .map(Node::id)
        .collect(Collectors.toSet());
  }

  /** Returns whether exactly these nodes are recorded as expired. */
  public static boolean isRecorded(ClusterState state, Set<NodeId> expired) {
    return state.nodes().stream().allMatch(node -> isRecorded(node, expired));
  }

  private static boolean isRecorded(Node node, Set<NodeId> expired) {
    return node.bookkeeping().certificateEndedMillis().isPresent() == expired.contains(node.id());
  }

  /**
   * Records these nodes' certificates as expired, and clears the record of all other nodes, since
   * an earlier leader's clock may have been wrong.
   */
  public static Command<Integer> recordExpired(Set<NodeId> expired) {
    return (draft, context) -> {
      draft.state().nodes().stream()
          .filter(node -> !isRecorded(node, expired))
          .forEach(node ->
              draft.put(
                  node.withBookkeeping(
                      node.bookkeeping()
                          .withCertificateEndedMillis(
                              expired.contains(node.id())
                                  ? OptionalLong.of(context.clusterMillis())
                                  : OptionalLong.empty()))));
      return Verdict.accepted(expired.size());
    };
  }
}
