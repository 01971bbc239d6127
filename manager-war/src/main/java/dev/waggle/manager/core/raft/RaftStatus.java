package dev.waggle.manager.core.raft;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A snapshot of one Raft member's status.
 *
 * @param leader the raft id of the leader, also if it is this member
 * @param voters the newest configuration in the log, committed or not
 * @param committedVoters the newest configuration that is known to be committed
 * @param reachable raft ids in the view, this member included
 * @param lastTerm of the last entry, committed or not
 * @param matchIndexes on the leader: per other member the last index it holds
 * @param lost the {@code --accept-cut} value of each member known to have lost its last record
 * @param silenceLimit the current failure timeout
 * @param caughtUpAt when it last had applied all that a leader had committed, in monotonic
 *     milliseconds
 * @param failure why the group has stopped, empty while it runs
 */
public record RaftStatus(
    long term,
    Role role,
    Optional<String> leader,
    long commitIndex,
    long appliedIndex,
    long lastIndex,
    long lastTerm,
    List<String> voters,
    List<String> committedVoters,
    Set<String> reachable,
    Map<String, Long> matchIndexes,
    Map<String, String> lost,
    Duration silenceLimit,
    OptionalLong caughtUpAt,
    Optional<String> failure) {

  public enum Role {
    LEADER,
    FOLLOWER,
    CANDIDATE,
    /** Receives the log, but does not vote or count towards a quorum. */
    LEARNER
  }

  public RaftStatus {
    voters = List.copyOf(voters);
    committedVoters = List.copyOf(committedVoters);
    reachable = Set.copyOf(reachable);
    matchIndexes = Map.copyOf(matchIndexes);
    lost = Map.copyOf(lost);
  }

  /**
   * Returns the reachable committed voters. A voter whose addition is not committed may answer, but
   * cannot be relied on for a quorum if another member fails.
   */
  public Set<String> reachableVoters() {
    return committedVoters.stream()
        .filter(reachable::contains)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether enough voters are reachable to elect a leader. */
  public boolean reachesQuorum() {
    return RaftRules.ALL.isQuorum(voters, reachable);
  }

  /** How many voters must hold an entry for it to commit. */
  public int majority() {
    return RaftRules.majority(voters);
  }
}
