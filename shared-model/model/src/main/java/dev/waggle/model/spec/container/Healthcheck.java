package dev.waggle.model.spec.container;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** How the engine finds out whether a container is healthy. */
public record Healthcheck(
    Optional<List<String>> test,
    Optional<Duration> interval,
    Optional<Duration> timeout,
    Optional<Duration> startPeriod,
    Optional<Duration> startInterval,
    Optional<Long> retries,
    Extra extra) {
  public static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(30);
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  public static final long DEFAULT_RETRIES = 3;

  /** The API takes any number, and times are multiplied by it. */
  private static final long MAX_RETRIES = 100_000;

  /** Leaves everything to the image, which only the nodes can read. */
  public static final Healthcheck INHERITED =
      new Healthcheck(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Extra.NONE);

  public Healthcheck {
    test = test.map(Copies::of);
  }

  /** Whether it turns the image's check off. */
  public boolean isDisabled() {
    return test.equals(Optional.of(List.of("NONE")));
  }

  public Duration intervalOrDefault() {
    return interval.filter(set -> !set.isZero()).orElse(DEFAULT_INTERVAL);
  }

  public long retriesOrDefault() {
    return Math.min(retries.filter(set -> set > 0).orElse(DEFAULT_RETRIES), MAX_RETRIES);
  }

  /** The time until a verdict if each check hangs. */
  public Duration longestRound() {
    return intervalOrDefault()
        .plus(timeout.filter(set -> !set.isZero()).orElse(DEFAULT_TIMEOUT))
        .multipliedBy(retriesOrDefault());
  }
}
