package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.membership.cluster.ManagerView;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.ManagerStatus;
import dev.waggle.model.object.node.Reachability;

/** Adds the manager status to nodes in API responses. */
final class ManagerNodes {
  /** Docker's warning for a swarm of two managers, which clients print verbatim. */
  static final String TWO_MANAGERS_WARNING =
      """
      WARNING: Running Swarm in a two-manager configuration. This configuration provides
               no fault tolerance, and poses a high risk to lose control over the cluster.
               Refer to https://docs.docker.com/engine/swarm/admin_guide/ to configure the
               Swarm for fault-tolerance.\
      """;

  private ManagerNodes() {}

  /** Whether the node is a member of the Raft group. */
  static boolean isMember(Node node) {
    return node.bookkeeping().raftId().isPresent();
  }

  /** Returns the node with its manager status, if it is a manager. */
  static Node withManagerStatus(Node node, ManagerView view) {
    if (!isMember(node)) {
      return node;
    }
    boolean leader = view.leaderNode().filter(node.id()::equals).isPresent();
    boolean reachable = leader || view.isReachable(node.id());
    return node.withManagerStatus(
        new ManagerStatus(
            leader,
            reachable ? Reachability.REACHABLE : Reachability.UNREACHABLE,
            node.bookkeeping().clusterAddr().orElse("")));
  }
}
