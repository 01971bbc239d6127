package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;

/**
 * The managers whose probes must fail before a machine counts as off: a majority. With one or two
 * managers, a majority cannot rule out a broken link, so the leader decides alone.
 *
 * @param leader the leader
 */
record ProbeQuorum(NodeId leader, int managers) {
  private static final int TWO_MANAGERS = 2;

  static ProbeQuorum of(ClusterState state, NodeId leader) {
    long managers =
        state.nodes().stream()
            .filter(node -> node.role() == Role.MANAGER)
            .filter(node -> node.bookkeeping().raftId().isPresent())
            .count();
    return new ProbeQuorum(leader, (int) managers);
  }

  boolean isSoleManager() {
    return managers < TWO_MANAGERS;
  }

  /** Returns whether enough managers' probes have failed since the node's last sign of life. */
  boolean confirmsFailure(NodeWatch watch) {
    int needed = managers <= TWO_MANAGERS ? 1 : managers / 2 + 1;
    return watch.isUnreachableFrom(leader) && watch.failedProbers() >= needed;
  }

  /** Returns whether a probe from another manager than the leader has failed. */
  boolean isConfirmedByPeer(NodeWatch watch) {
    return watch.failedProbers() > (watch.missedProbeFrom(leader) ? 1 : 0);
  }
}
