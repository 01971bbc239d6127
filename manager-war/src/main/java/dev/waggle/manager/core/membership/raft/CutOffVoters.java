package dev.waggle.manager.core.membership.raft;

import java.util.HashMap;
import java.util.Map;

/**
 * Voters that ask for votes although this member hears a leader (R18): the leader does not reach
 * them. Times are the node's milliseconds.
 */
final class CutOffVoters {
  private record Asking(long since, long last, int times) {}

  /** Longer than any pause between two rounds of a voter without a leader. */
  private static final long LONGEST_PAUSE = 20_000;

  /** A member that only restarts now and then asks less often. */
  private static final int TIMES = 4;

  private final Map<String, Asking> asking = new HashMap<>();
  private final AdaptiveTimeout timeout;
  private long toldAt = Long.MIN_VALUE / 2;

  CutOffVoters(AdaptiveTimeout timeout) {
    this.timeout = timeout;
  }

  /**
   * That voter asked for votes.
   *
   * @return whether the leader is to be told, since the voter has asked long enough; rarely true,
   *     so that leadership does not go to and fro
   */
  boolean asked(long now, String voter) {
    long silence = timeout.limit();
    Asking before = asking.getOrDefault(voter, new Asking(now, now, 0));
    boolean goesOn = now - before.last() <= LONGEST_PAUSE;
    Asking is = new Asking(goesOn ? before.since() : now, now, goesOn ? before.times() + 1 : 1);
    asking.put(voter, is);
    if (now - is.since() < 2 * silence || is.times() < TIMES || now - toldAt < 8 * silence) {
      return false;
    }
    toldAt = now;
    return true;
  }

  /** Whether this member told the leader a moment ago: then it is to lead next. */
  boolean leaderWasTold(long now) {
    return now - toldAt < timeout.limit();
  }
}
