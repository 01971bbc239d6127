package dev.waggle.agent.core.task;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.protocol.EarlyChecks;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckScheduleTest {
  @ParameterizedTest
  @CsvSource({
    "30, 0, 0, TRUSTED, 30",
    "30, 0, 0, PROVISIONAL, 30",
    "30, 60, 0, TRUSTED, 65",
    "30, 60, 0, PROVISIONAL, 0",
    "30, 0, 7, TRUSTED, 0",
    "2, 60, 0, TRUSTED, 0"
  })
  void the_start_period_grows_by_one_regular_wait_where_early_checks_help(
      long interval, long period, long startInterval, EarlyChecks mode, long earlyPeriod) {
    CheckSchedule regular =
        new CheckSchedule(ofSeconds(interval), ofSeconds(period), ofSeconds(startInterval), 3);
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
    "-65 -75 -85, UNHEALTHY, UNHEALTHY",
    "2 12 -22 -32 -42, UNHEALTHY, UNHEALTHY"
  })
  void one_early_pass_neither_confirms_a_task_nor_ends_its_start_period(
      String log, Health verdict, Health judged) {
    CheckSchedule early = new CheckSchedule(ofSeconds(10), ofSeconds(65), ofSeconds(1), 3);
    List<CheckSchedule.Result> results =
        Stream.of(log.split(" "))
            .map(Long::valueOf)
            .map(second -> new CheckSchedule.Result(ofSeconds(second).abs(), second > 0))
            .toList();
    assertThat(early.judge(verdict, EarlyChecks.PROVISIONAL, results)).isEqualTo(judged);
  }
}
