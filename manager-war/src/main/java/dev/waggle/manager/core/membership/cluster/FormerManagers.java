package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;

/**
 * Recognizes demoted or removed managers, which may still hold a manager's certificate. The role in
 * the state decides. It is set before a joining or promoted manager gets its certificate, and
 * changes at a demotion once the node has left the voters.
 */
public final class FormerManagers {
  private FormerManagers() {}

  /** Returns whether the node is not a manager. False while the state has no cluster yet. */
  public static boolean contains(ClusterState state, NodeId node) {
    return state.cluster().isPresent()
        && state.nodes().get(node).map(Node::role).filter(Role.MANAGER::equals).isEmpty();
  }

  /**
   * Returns whether the Raft port refuses the node. A voter is never refused, since its own removal
   * may need its vote. No node is refused while there is no leader: the local state may be
   * outdated, and that node may be the next leader.
   */
  public static boolean isRefusedOnRaftPort(
      ClusterState state, LogMembers log, boolean leaderKnown, NodeId node) {
    return leaderKnown
        && contains(state, node)
        && log.voters().stream().noneMatch(voter -> RaftIds.isOf(voter, node));
  }
}
