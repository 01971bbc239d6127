package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.model.id.NodeId;
import java.util.Optional;
import java.util.SortedMap;

/** This node's local view of the managers. It is not replicated, and no call blocks. */
public interface ManagerView {
  /** Returns the current leader, which may be this node. */
  Optional<NodeId> leaderNode();

  /**
   * Returns the live statuses that differ from the stored ones: of nodes that have no session or
   * report that they are not ready. Empty on a follower.
   */
  SortedMap<NodeId, LiveStatus> liveStatuses();

  /** Returns the Raft voters and their reachability. */
  LogMembers log();

  /** Why there is no leader and what to do, in sentences; empty if nothing is known. */
  String whyNoLeader();

  /** Whether the manager answers this node and its vote counts. */
  boolean isReachable(NodeId manager);
}
