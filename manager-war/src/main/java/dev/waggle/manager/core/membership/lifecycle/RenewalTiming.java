package dev.waggle.manager.core.membership.lifecycle;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * Schedules certificate renewals: partway through the lifetime, at once after a role change, and
 * with backoff after a failure. Times are nanoseconds of a monotonic clock. That clock stops while
 * the machine is suspended, so the wall clock can trigger a renewal, too. Not thread-safe.
 */
final class RenewalTiming {
  private static final long MIN_BACKOFF = Duration.ofSeconds(5).toNanos();
  private static final long MAX_BACKOFF = Duration.ofHours(1).toNanos();
  private static final long LONGEST_ELECTION = Duration.ofMinutes(1).toNanos();
  private static final long URGENT_MIN = Duration.ofMillis(500).toNanos();
  private static final long URGENT_MAX = Duration.ofSeconds(5).toNanos();

  /** Why the current certificate must be renewed, according to the wall clock. */
  enum Overdue {
    /** It is still valid, but due for renewal. */
    OLD,
    EXPIRED,
    /** It was issued while a clock was ahead, and is not valid yet. */
    NOT_YET_VALID
  }

  private long dueNanos;
  private boolean isScheduled;
  private boolean urgent;
  private int failures;
  private int unusableCount;
  private final Map<Overdue, Long> triggeredNanos = new EnumMap<>(Overdue.class);
  private boolean hasForeignOffer;
  private long foreignOfferNanos;

  /** Schedules the renewal of a new certificate, and resets the backoff. */
  void onCertificate(long now, Duration untilRenewal) {
    isScheduled = true;
    urgent = false;
    failures = 0;
    unusableCount = 0;
    hasForeignOffer = false;
    dueNanos = now + untilRenewal.toNanos();
  }

  /** Cancels the schedule, because there is no certificate to renew. */
  void cancel() {
    isScheduled = false;
  }

  /** Makes a renewal due now, after a role change. Repeated calls keep the backoff. */
  void markUrgent(long now) {
    if (!urgent) {
      renewNow(now);
    }
  }

  /** Makes a renewal due now, and resets the backoff. */
  void renewNow(long now) {
    urgent = true;
    failures = 0;
    unusableCount = 0;
    dueNanos = now;
  }

  /**
   * Makes a renewal due because of the wall clock. That clock may be wrong, so each reason counts
   * at most once an hour. An invalid certificate is urgent, because it cuts the node off.
   */
  void onOverdue(long now, Overdue why) {
    Long before = triggeredNanos.get(why);
    if (before == null || now - before >= MAX_BACKOFF) {
      triggeredNanos.put(why, now);
      urgent |= why != Overdue.OLD;
      failures = 0;
      unusableCount = 0;
      dueNanos = now;
    }
  }

  /** Schedules a retry with exponential backoff, up to an hour. */
  void onFailure(long now) {
    backOff(now, failures++, urgent ? URGENT_MIN : MIN_BACKOFF, urgent ? URGENT_MAX : MAX_BACKOFF);
  }

  /**
   * Schedules a retry after a new certificate failed its test. Never urgent, because each one costs
   * the leader a write. The backoff is separate, because the test may only have timed out.
   */
  void onUnusable(long now) {
    backOff(now, unusableCount++, MIN_BACKOFF, MAX_BACKOFF);
  }

  /**
   * Records that only managers of another epoch offer a certificate.
   *
   * @return whether that has lasted for a minute, which is longer than any election
   */
  boolean onlyOtherEpochAnswers(long now) {
    if (!hasForeignOffer) {
      hasForeignOffer = true;
      foreignOfferNanos = now;
    }
    return now - foreignOfferNanos >= LONGEST_ELECTION;
  }

  private void backOff(long now, int before, long first, long longest) {
    int doublings = Math.min(before, 20);
    dueNanos = now + Math.min(first << doublings, longest);
  }

  /** Whether nothing is due within a minute, as far as is known. */
  boolean isFarOff(long now) {
    return isScheduled && dueNanos - now > LONGEST_ELECTION;
  }

  boolean isDue(long now) {
    return isScheduled && dueNanos - now <= 0;
  }
}
