package dev.waggle.it.soak;

import java.time.Duration;
import java.time.Instant;

/**
 * A fault's window for failed requests. {@code docs/design/soak.md} explains the bounds.
 *
 * @param machine the affected machine
 * @param everywhere whether the other machines cannot take over before it is healed
 * @param healed when its node or engine answered again, or it had disk space or was active again
 */
record Outage(int machine, boolean everywhere, Instant struck, Instant healed) {
  /** The time allowed for the other machines to take over. */
  static final Duration FAILOVER = Duration.ofSeconds(60);

  /** The time allowed for an election, new sessions, and the ordered start of containers. */
  static final Duration RECOVERY = Duration.ofSeconds(120);

  /** Returns the time after which no new request to that machine may fail. */
  Instant bound(int asked) {
    return everywhere || asked == machine ? healed.plus(RECOVERY) : struck.plus(FAILOVER);
  }

  boolean allowsFailureOf(Request request) {
    return !request.end().isBefore(struck) && !request.start().isAfter(bound(request.machine()));
  }
}
