package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Extra;
import java.time.Duration;
import java.util.Optional;

/** Whether and when a finished task is restarted. */
public record RestartPolicy(
    Optional<String> condition,
    Optional<Duration> delay,
    Optional<Long> maxAttempts,
    Optional<Duration> window,
    Extra extra) {

  public static final Duration DEFAULT_DELAY = Duration.ofSeconds(5);

  /** Restarts always, after 5 s, without a limit on attempts. */
  public static final RestartPolicy DEFAULT =
      new RestartPolicy(
          Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Extra.NONE);

  public RestartCondition conditionOrDefault() {
    return condition.flatMap(RestartCondition::fromApi).orElse(RestartCondition.ANY);
  }

  public Duration delayOrDefault() {
    return delay.orElse(DEFAULT_DELAY);
  }

  /** The limit on restarts within the window; 0 means unlimited. */
  public long maxAttemptsOrZero() {
    return maxAttempts.orElse(0L);
  }

  /** The window in which restarts are counted; zero means unbounded. */
  public Duration windowOrZero() {
    return window.orElse(Duration.ZERO);
  }
}
