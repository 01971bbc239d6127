package dev.waggle.manager.core.reading.monitor;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The condition of an open Raft log and of what depends on it.
 *
 * @param state this manager's copy
 * @param displayedNodeStates on the leader, the node states that {@code docker node ls} shows
 *     instead of the stored ones
 * @param stall for how long the Raft thread or the control loop has not finished a step
 * @param commits how long this manager's proposals took to commit
 * @param failedProposals the number of proposals that did not commit
 */
public record LogCondition(
    RaftStatus status,
    ClusterState state,
    Map<NodeId, LiveStatus> displayedNodeStates,
    Duration stall,
    Histogram commits,
    long failedProposals,
    LogSpace space) {
  /** The Raft and control threads normally take a step at least once a second. */
  private static final Duration MAX_STALL = Duration.ofSeconds(30);

  /** Returns why the log is not running. A stall counts, since a hung fsync reports no error. */
  Optional<String> failure() {
    if (status.failure().isEmpty() && stall.compareTo(MAX_STALL) >= 0) {
      return Optional.of(
          "the manager has made no progress for " + stall.toSeconds() + " s: check its disk");
    }
    return status.failure();
  }

  /** Returns why the log has stopped, if only a restart of the node can reopen it. */
  Optional<String> finalFailure() {
    return space != LogSpace.EXHAUSTED ? status.failure() : Optional.empty();
  }

  /** Returns the number of reachable voters with an undamaged log. */
  long reachable() {
    return status.reachableVoters().stream().filter(id -> !status.lost().containsKey(id)).count();
  }

  /** A manager that is being added neither raises the quorum nor counts for it. */
  int voters() {
    return status.committedVoters().size();
  }

  long quorumMargin() {
    return reachable() - (voters() / 2 + 1);
  }
}
