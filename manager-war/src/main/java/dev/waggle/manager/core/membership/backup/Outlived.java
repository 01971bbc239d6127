package dev.waggle.manager.core.membership.backup;

import dev.waggle.protocol.Followed;
import java.time.Duration;
import java.time.Instant;

/**
 * Whether a node's swarm still had a leader after a restore. The node compares two ages, so its
 * clock need not agree with the caller's. But a machine may boot with the time at which it was
 * switched off, and then the leader seems more recent than it is.
 */
public enum Outlived {
  NO,
  /** The node's clock says so, but may have been set back, and the caller's says no. */
  UNSURE,
  YES;

  /** For small steps of either machine's clock. */
  private static final Duration LEEWAY = Duration.ofSeconds(10);

  /**
   * Judges a call.
   *
   * @param led when the node last heard its leader, by its own clock
   * @param rebooted whether its machine may have booted since
   */
  public static Outlived of(Followed.Call call, Instant led, boolean rebooted, Instant now) {
    Instant surelyLed = led.minus(LEEWAY);
    if (Duration.between(surelyLed, now).toSeconds() >= call.ageSeconds().orElse(Long.MIN_VALUE)) {
      return NO;
    }
    boolean steady = !rebooted && !now.isBefore(led);
    return steady || call.restoredAt().filter(surelyLed::isAfter).isPresent() ? YES : UNSURE;
  }
}
