package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import java.util.Optional;

/** A manager's open Raft log, as the lifecycle reads it. No call blocks. */
public interface OpenLog {

  ClusterState state();

  /** Whether this manager leads, and has applied the first entry of its term. */
  boolean leads();

  boolean hasLeader();

  /** Returns whether the manager is a voter and has responded recently. */
  boolean isReachable(NodeId manager);

  LogMembers members();

  boolean reachesQuorum();

  long lastTerm();

  long lastIndex();

  /** The highest epoch that an agent has reported; 0 if none. */
  long highestEpoch();

  /** Why the log has stopped; empty while it runs. */
  Optional<String> failure();

  /** Returns advice for the operator if the log's last entry is damaged. */
  Optional<String> lastEntryDamaged();
}
