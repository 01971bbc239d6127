package dev.waggle.manager.core.membership.raft;

import java.util.HashMap;
import java.util.Map;

/**
 * Detects voters that the leader cannot reach ({@link RaftRules} R18): they request votes although
 * this member has a leader. Times are the node's milliseconds.
 */
final class CutOffVoters {
  private record Asking(long since, long last, int times) {}

  /** Longer than any pause between two election attempts of a voter without a leader. */
  private static final long LONGEST_PAUSE = 20_000;

  /** More vote requests than a member sends that merely restarts. */
  private static final int TIMES = 4;

  private final Map<String, Asking> asking = new HashMap<>();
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
  boolean asked(long now, String voter) {
    long silence = timeout.limit();
    Asking before = asking.getOrDefault(voter, new Asking(now, now, 0));
    boolean goesOn = now - before.last() <= LONGEST_PAUSE;
    Asking is = new Asking(goesOn ? before.since() : now, now, goesOn ? before.times() + 1 : 1);
    asking.put(voter, is);
    if (now - is.since() < 2 * silence || is.times() < TIMES || now - reportedAt < 8 * silence) {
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
