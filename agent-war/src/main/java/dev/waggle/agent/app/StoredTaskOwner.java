package dev.waggle.agent.app;

import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.NodeIdentity;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The owner of the tasks found on disk at start-up. */
enum StoredTaskOwner {
  /** This node, or nobody if there are no tasks. */
  OURS,
  /** A membership that ended while the agent was down, as the data directory records. */
  ENDED_MEMBERSHIP,
  /** The node's identity is unknown, so the tasks are left as they are. */
  UNKNOWN;

  /**
   * @param identity the node's identity; empty if it is in no swarm, or if that is not known
   * @param hasEnded whether the end of that membership is on disk; an empty argument means any
   */
  static StoredTaskOwner of(
      NodeTasks tasks, Optional<NodeIdentity> identity, Predicate<Optional<NodeId>> hasEnded) {
    Set<NodeId> nodes = tasks.nodes();
    if (nodes.isEmpty()) {
      boolean sameSwarm =
          tasks
              .work()
              .highest()
              .map(f -> identity.filter(self -> self.clusterId().equals(f.swarm())).isPresent())
              .orElse(true);
      return sameSwarm
          ? OURS
          : endedOrUnknown(identity.isPresent() || hasEnded.test(Optional.empty()));
    }
    if (identity.filter(self -> nodes.contains(self.nodeId())).isPresent()) {
      return OURS;
    }
    boolean ended = nodes.stream().allMatch(node -> hasEnded.test(Optional.of(node)));
    return ended || identity.isEmpty()
        ? endedOrUnknown(ended)
        : OURS; // another node id means corrupt files
  }

  private static StoredTaskOwner endedOrUnknown(boolean ended) {
    return ended ? ENDED_MEMBERSHIP : UNKNOWN;
  }
}
