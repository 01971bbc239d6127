package dev.waggle.agent.core.task;

import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.protocol.EarlyChecks;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * When an engine checks a container's health. It uses the start interval, and counts no failure,
 * until a check passes or the start period ends. Then it uses the interval.
 *
 * @param startInterval zero unless the spec or the image sets it
 */
public record CheckSchedule(
    Duration interval,
    Duration startPeriod,
    Duration startInterval,
    long retries,
    Duration timeout) {
  public static final CheckSchedule DEFAULT =
      new CheckSchedule(
          Healthcheck.DEFAULT_INTERVAL,
          Duration.ZERO,
          Duration.ZERO,
          Healthcheck.DEFAULT_RETRIES,
          Healthcheck.DEFAULT_TIMEOUT);

  /** The default start interval from Docker Engine 27 on. Before, it was the interval. */
  public static final Duration ENGINE_START_INTERVAL = Duration.ofSeconds(5);

  /** How many results the engine keeps. */
  public static final int LOG_LENGTH = 5;

  private static final Duration EARLY_INTERVAL = Duration.ofSeconds(1);

  /** One finished check, and how long after the container's start it began. */
  public record Result(Duration after, boolean passed) {}

  /** Merges as the engine does: a value that is missing or zero is inherited. */
  public CheckSchedule overriddenBy(Healthcheck check) {
    return new CheckSchedule(
        or(check.interval(), interval),
        or(check.startPeriod(), startPeriod),
        or(check.startInterval(), startInterval),
        check.retries().filter(count -> count > 0).orElse(retries),
        or(check.timeout(), timeout));
  }

  private static Duration or(Optional<Duration> own, Duration inherited) {
    return own.filter(time -> !time.isZero()).orElse(inherited);
  }

  /**
   * Returns the schedule with early checks, or empty if this one should stay. The start period
   * grows, so the first failure that counts comes no sooner than without them.
   *
   * @param engineDefault the engine's start interval if none is set
   */
  public Optional<CheckSchedule> early(EarlyChecks mode, Duration engineDefault) {
    Duration wait = startPeriod.isZero() ? interval : engineDefault;
    boolean isQuick =
        Collections.min(List.of(wait, interval)).compareTo(EARLY_INTERVAL.multipliedBy(2)) <= 0;
    // A confirmation takes a whole interval, which may be far longer than the wait that is saved.
    boolean delaysUpdate = mode == EarlyChecks.PROVISIONAL && wait.compareTo(interval) < 0;
    // The log must hold two passes beside the failures, or a sick task looks like a slow starter.
    boolean losesPasses = !startPeriod.isZero() && retries > LOG_LENGTH - 2;
    // A regular check may begin just before the period ends. The next wait begins after it.
    Duration period =
        startPeriod.isZero()
            ? interval
            : startPeriod.plus(timeout).plus(Collections.max(List.of(wait, interval)));
    return !startInterval.isZero() || isQuick || delaysUpdate || losesPasses
        ? Optional.empty()
        : Optional.of(new CheckSchedule(interval, period, EARLY_INTERVAL, retries, timeout));
  }

  /**
   * Corrects the engine's verdict on a container with this early schedule. Regular checks might
   * have missed a single pass, so it neither confirms the task nor ends its start period.
   *
   * @param log the last checks, oldest first
   */
  public Health judge(Health verdict, EarlyChecks mode, List<Result> log) {
    List<Result> passes = log.stream().filter(Result::passed).toList();
    if (passes.size() > 1 || log.isEmpty()) {
      return verdict;
    }
    if (verdict == Health.UNHEALTHY) {
      Duration counted = log.getLast().after().minus(startPeriod);
      long late = log.stream().filter(check -> check.after().compareTo(startPeriod) >= 0).count();
      return late < Math.min(retries, LOG_LENGTH) || counted.dividedBy(interval) < retries - 1
          ? Health.STARTING
          : verdict;
    }
    boolean onlyEarly = passes.stream().allMatch(pass -> pass.after().compareTo(interval) < 0);
    return verdict == Health.HEALTHY && mode == EarlyChecks.PROVISIONAL && onlyEarly
        ? Health.PROVISIONAL
        : verdict;
  }
}
