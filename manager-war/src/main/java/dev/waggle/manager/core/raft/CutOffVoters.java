package dev.waggle.manager.core.raft;

import java.util.HashMap;
import java.util.Map;

/**
 * Detects voters that the leader cannot reach ({@link RaftRules} R18): they request votes although
 * this member has a leader. Times are the node's milliseconds.
 */
final class CutOffVoters {
  private record Streak(long since, long last, int times) {}

  /** Longer than any pause between two election attempts of a voter without a leader. */
  private static final long LONGEST_PAUSE = 20_000;

  /** More vote requests than a member sends that merely restarts. */
  private static final int MIN_REQUESTS = 4;

  private final Map<String, Streak> streaks = new HashMap<>();
  private final AdaptiveTimeout timeout;
  private long reportedAt = Long.MIN_VALUE / 2;

  CutOffVoters(AdaptiveTimeout timeout) {
    this.timeout = timeout;
  }

  /**
   * Records a vote request.
   *
   * @return whether to report the voter to the leader. This is rate-limited, so that leadership
   *     does not flap
   */
  boolean onVoteRequest(long now, String voter) {
    long limit = timeout.limit();
    Streak before = streaks.getOrDefault(voter, new Streak(now, now, 0));
    boolean ongoing = now - before.last() <= LONGEST_PAUSE;
    Streak run = new Streak(ongoing ? before.since() : now, now, ongoing ? before.times() + 1 : 1);
    streaks.put(voter, run);
    if (now - run.since() < 2 * limit
        || run.times() < MIN_REQUESTS
        || now - reportedAt < 8 * limit) {
      return false;
    }
    reportedAt = now;
    return true;
  }

  /** Returns whether this member has just reported a voter, and so should lead next. */
  boolean reportedRecently(long now) {
    return now - reportedAt < timeout.limit();
  }
}
