package dev.waggle.it.soak;

import java.time.Duration;
import java.time.Instant;

/**
 * A fault that may cost requests, with its bound. {@code docs/design/soak.md} has the reasons.
 *
 * @param machine that was struck
 * @param database whether the only database went with it
 * @param healed when its node or engine answered again, or it had room or was active again
 */
record Outage(int machine, boolean database, Instant struck, Instant healed) {
  /** For the other machines to do without the struck one. */
  static final Duration FAILOVER = Duration.ofSeconds(60);

  /** For an election, sessions, and the start of containers in their order. */
  static final Duration RECOVERY = Duration.ofSeconds(120);

  /** No request that begins later at that machine may fail. */
  Instant bound(int asked) {
    return database || asked == machine ? healed.plus(RECOVERY) : struck.plus(FAILOVER);
  }

  boolean excuses(Request request) {
    return !request.end().isBefore(struck) && !request.start().isAfter(bound(request.machine()));
  }
}
