package dev.waggle.agent.core.task;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.protocol.EarlyChecks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CheckScheduleTest {
  @ParameterizedTest
  @CsvSource({
    "30, 0, 0, TRUSTED, 30",
    "30, 0, 0, PROVISIONAL, 30",
    "30, 60, 0, TRUSTED, 120",
    "30, 60, 0, PROVISIONAL, 0",
    "30, 0, 7, TRUSTED, 0",
    "2, 60, 0, TRUSTED, 0"
  })
  void the_start_period_grows_where_early_checks_help(
      long interval, long period, long startInterval, EarlyChecks mode, long earlyPeriod) {
    CheckSchedule regular = schedule(interval, period, startInterval, 3);
    assertThat(
            regular
                .early(mode, CheckSchedule.ENGINE_START_INTERVAL)
                .map(early -> early.startPeriod().toSeconds())
                .orElse(0L))
        .isEqualTo(earlyPeriod);
  }

  /** The log has the second of each check, negative if it failed. */
  @ParameterizedTest
  @CsvSource({
    "-1 2, HEALTHY, PROVISIONAL",
    "2 -12, HEALTHY, PROVISIONAL",
    "2 12, HEALTHY, HEALTHY",
    "-10 11, HEALTHY, HEALTHY",
    "2 -12 -22 -32, UNHEALTHY, STARTING",
    "-62 -72 -82, UNHEALTHY, STARTING",
    "-60 -75 -90, UNHEALTHY, STARTING",
    "-65 -75 -85, UNHEALTHY, UNHEALTHY",
    "2 12 -22 -32 -42, UNHEALTHY, UNHEALTHY"
  })
  void one_early_pass_neither_confirms_a_task_nor_ends_its_start_period(
      String log, Health verdict, Health judged) {
    CheckSchedule early = schedule(10, 65, 1, 3);
    List<CheckSchedule.Result> results =
        Stream.of(log.split(" "))
            .map(Long::valueOf)
            .map(second -> new CheckSchedule.Result(ofSeconds(second).abs(), second > 0))
            .toList();
    assertThat(early.judge(verdict, EarlyChecks.PROVISIONAL, results)).isEqualTo(judged);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 3, 4, 6})
  void a_slow_starter_is_never_unhealthy_sooner_however_long_its_checks_take(long retries) {
    for (long interval : List.of(3L, 10L, 30L)) {
      for (long period = 0; period <= 60; period++) {
        for (long takes : List.of(0L, 1L, 2L, 7L, 30L)) {
          CheckSchedule regular = schedule(interval, period, 0, retries);
          assertThat(unhealthyAt(withEarlyChecks(regular), takes, 0))
              .as("%s, checks of %d s", regular, takes)
              .isGreaterThanOrEqualTo(unhealthyAt(regular, takes, 0));
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"600, 3", "600, 4", "600, 6", "0, 4", "0, 6"})
  void a_task_that_was_healthy_gets_only_its_retries(long period, long retries) {
    assertThat(unhealthyAt(withEarlyChecks(schedule(10, period, 0, retries)), 0, 30))
        .isLessThanOrEqualTo(ofSeconds(30 + 10 * retries));
  }

  private static CheckSchedule withEarlyChecks(CheckSchedule regular) {
    return regular.early(EarlyChecks.TRUSTED, CheckSchedule.ENGINE_START_INTERVAL).orElse(regular);
  }

  /** Plays the engine, whose wait begins when a check ends. Checks fail from {@code sickAt} on. */
  private static Duration unhealthyAt(CheckSchedule schedule, long takes, long sickAt) {
    boolean isEarly = !schedule.startInterval().isZero();
    Duration startInterval =
        isEarly ? schedule.startInterval() : CheckSchedule.ENGINE_START_INTERVAL;
    Duration period = schedule.startPeriod();
    Duration now = Duration.ZERO;
    List<CheckSchedule.Result> log = new ArrayList<>();
    long streak = 0;
    while (streak < schedule.retries()
        || (isEarly
            && schedule.judge(Health.UNHEALTHY, EarlyChecks.TRUSTED, log) != Health.UNHEALTHY)) {
      now = now.plus(now.compareTo(period) < 0 ? startInterval : schedule.interval());
      boolean passed = now.toSeconds() < sickAt;
      log.add(new CheckSchedule.Result(now, passed));
      log.subList(0, Math.max(0, log.size() - 5)).clear();
      if (passed) {
        period = Duration.ZERO;
      } else if (now.compareTo(period) >= 0) {
        streak++;
      }
      now = now.plusSeconds(takes);
    }
    return now;
  }

  private static CheckSchedule schedule(
      long interval, long period, long startInterval, long retries) {
    return new CheckSchedule(
        ofSeconds(interval),
        ofSeconds(period),
        ofSeconds(startInterval),
        retries,
        CheckSchedule.DEFAULT.timeout());
  }
}
