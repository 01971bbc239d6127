package dev.waggle.manager.core.membership.lifecycle;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * When a node asks for its next certificate: when its part of the present one's life is over, or at
 * once when its role has changed; and when again after a failure. Times are nanoseconds of a
 * monotonic clock, which stands still while the machine sleeps, so that the wall clock may ask,
 * too. Confined to one thread.
 */
final class RenewalTiming {
  private static final long FIRST = Duration.ofSeconds(5).toNanos();
  private static final long LONGEST = Duration.ofHours(1).toNanos();
  private static final long CHANGE = Duration.ofMinutes(1).toNanos();
  private static final long URGENT_FIRST = Duration.ofMillis(500).toNanos();
  private static final long URGENT_LONGEST = Duration.ofSeconds(5).toNanos();

  /** What the wall clock says of the present certificate. */
  enum Overdue {
    /** The next one is due; the present one still counts. */
    OLD,
    ENDED,
    /** It was given while a clock was ahead, which has been set right since. */
    FROM_THE_FUTURE
  }

  private long dueNanos;
  private boolean known;
  private boolean urgent;
  private int failures;
  private int untaken;
  private final Map<Overdue, Long> heardNanos = new EnumMap<>(Overdue.class);
  private boolean offered;
  private long offeredNanos;

  /** There is a certificate that is to be renewed in so long; failures are forgotten. */
  void certified(long now, Duration untilRenewal) {
    known = true;
    urgent = false;
    failures = 0;
    untaken = 0;
    offered = false;
    dueNanos = now + untilRenewal.toNanos();
  }

  /** There is no certificate. */
  void none() {
    known = false;
  }

  /** The role has changed: the next one is wanted now. Said again, it changes nothing. */
  void urgent(long now) {
    if (!urgent) {
      atOnce(now);
    }
  }

  /** The next one is wanted now, whatever has failed before. */
  void atOnce(long now) {
    urgent = true;
    failures = 0;
    untaken = 0;
    dueNanos = now;
  }

  /**
   * By the wall clock it is time for the next one. That clock may be wrong, so the same is heard
   * once an hour. A node whose certificate does not count is cut off until the next one comes.
   */
  void overdue(long now, Overdue why) {
    Long before = heardNanos.get(why);
    if (before == null || now - before >= LONGEST) {
      heardNanos.put(why, now);
      urgent |= why != Overdue.OLD;
      failures = 0;
      untaken = 0;
      dueNanos = now;
    }
  }

  /** Nobody gave one: later again, each time twice as long after it, up to an hour. */
  void failed(long now) {
    later(now, failures++, urgent ? URGENT_FIRST : FIRST, urgent ? URGENT_LONGEST : LONGEST);
  }

  /**
   * One was given that cannot be used yet. Each costs the managers a write: never in a hurry. Other
   * failures do not count, since its check may only have timed out.
   */
  void notTaken(long now) {
    later(now, untaken++, FIRST, LONGEST);
  }

  /**
   * Managers of another epoch offer a certificate, and those of this node's own give none.
   *
   * @return whether that has lasted for a minute, which is longer than any change of leaders
   */
  boolean isLeftToOthers(long now) {
    if (!offered) {
      offered = true;
      offeredNanos = now;
    }
    return now - offeredNanos >= CHANGE;
  }

  private void later(long now, int before, long first, long longest) {
    int doublings = Math.min(before, 20);
    dueNanos = now + Math.min(first << doublings, longest);
  }

  /** Whether nothing is due within a minute, as far as is known. */
  boolean isFarOff(long now) {
    return known && dueNanos - now > CHANGE;
  }

  boolean isDue(long now) {
    return known && dueNanos - now <= 0;
  }
}
