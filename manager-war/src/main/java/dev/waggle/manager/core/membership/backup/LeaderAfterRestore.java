package dev.waggle.manager.core.membership.backup;

import dev.waggle.protocol.Followed;
import java.time.Duration;
import java.time.Instant;

/**
 * Whether a node's swarm still had a leader after a restore. The node compares the ages of the
 * restore and of its last leader contact, so clocks need not agree. But a machine may boot with the
 * time at which it was switched off, and then the leader seems more recent than it is.
 */
public enum LeaderAfterRestore {
  NO,
  /** Yes by the node's clock, which may have been set back, but no by the caller's. */
  UNSURE,
  YES;

  /** Tolerates small adjustments of either machine's clock. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(10);

  /**
   * Evaluates a restored manager's call.
   *
   * @param lastContact when the node last had contact with its leader, by its own clock
   * @param rebooted whether its machine may have booted since
   */
  public static LeaderAfterRestore of(
      Followed.Call call, Instant lastContact, boolean rebooted, Instant now) {
    Instant earliest = lastContact.minus(CLOCK_TOLERANCE);
    if (Duration.between(earliest, now).toSeconds() >= call.ageSeconds().orElse(Long.MIN_VALUE)) {
      return NO;
    }
    boolean clockIsReliable = !rebooted && !now.isBefore(lastContact);
    return clockIsReliable || call.restoredAt().filter(earliest::isAfter).isPresent()
        ? YES
        : UNSURE;
  }
}
