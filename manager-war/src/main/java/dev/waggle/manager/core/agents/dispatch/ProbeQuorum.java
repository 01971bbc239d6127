package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;

/**
 * The managers whose probes must fail before a machine counts as off: a majority. With one or two
 * managers, a majority cannot rule out a broken link, so the leader decides alone.
 *
 * @param me the leader
 */
record ProbeQuorum(NodeId me, int managers) {
  private static final int NO_MAJORITY_POSSIBLE = 2;

  static ProbeQuorum of(ClusterState state, NodeId me) {
    long managers =
        state.nodes().stream()
            .filter(node -> node.role() == Role.MANAGER)
            .filter(node -> node.bookkeeping().raftId().isPresent())
            .count();
    return new ProbeQuorum(me, (int) managers);
  }

  boolean isAlone() {
    return managers < NO_MAJORITY_POSSIBLE;
  }

  /** Returns whether enough managers' probes have failed since the node's last sign of life. */
  boolean agrees(Watch watch) {
    int needed = managers <= NO_MAJORITY_POSSIBLE ? 1 : managers / 2 + 1;
    return watch.isUnreachableFrom(me) && watch.failedProbers() >= needed;
  }

  /** Returns whether a probe from another manager than the leader has failed. */
  boolean isSecondedBy(Watch watch) {
    return watch.failedProbers() > (watch.missedProbeFrom(me) ? 1 : 0);
  }
}
