package dev.waggle.manager.core.membership.lifecycle;

import java.time.Duration;
import java.time.Instant;

/**
 * What renewal needs to know of a certificate.
 *
 * @param from somewhat before it was issued, for clocks that are behind
 * @param trust identifies the CA configuration; it changes with each step of a root rotation
 */
public record Validity(Instant from, Instant issued, Instant until, String trust) {

  boolean includes(Instant now) {
    return !now.isBefore(from) && !now.isAfter(until);
  }

  /**
   * Returns 50 to 80 % of the lifetime, so that nodes that joined together renew apart.
   *
   * @param jitter uniform in [0, 1)
   */
  Duration ageAtRenewal(double jitter) {
    long lifetime = Duration.between(issued, until).toMillis();
    return Duration.ofMillis((long) (lifetime * (0.5 + 0.3 * jitter)));
  }

  /** Returns the wall-clock time until renewal; zero if it is overdue. */
  public Duration untilRenewal(Instant now, double jitter) {
    Instant moment = issued.plus(ageAtRenewal(jitter));
    return moment.isAfter(now) ? Duration.between(now, moment) : Duration.ZERO;
  }
}
