package dev.waggle.agent.core.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsageRatesTest {
  private static final TaskId TASK = TestTasks.id(1);
  private static final long SECOND = 1_000_000_000;
  private static final Use MEMORY_ONLY = new Use(OptionalLong.empty(), OptionalLong.of(7));

  private final UsageRates rates = new UsageRates();

  /** Machine and task follow the same rules. */
  private Use read(long second, long cpuSeconds) {
    Counters now =
        new Counters(second * SECOND, OptionalLong.of(cpuSeconds * SECOND), OptionalLong.of(7));
    UsageReport report =
        rates.next(Optional.of(now), Optional.empty(), Set.of(TASK), Map.of(TASK, now));
    assertThat(report.tasks()).containsEntry(TASK, report.machine());
    return report.machine();
  }

  @Test
  void a_rate_needs_two_readings() {
    assertThat(read(0, 500)).isEqualTo(MEMORY_ONLY);
    assertThat(read(10, 505)).isEqualTo(Use.of(SECOND / 2, 7));
    assertThat(read(20, 505)).isEqualTo(Use.of(0, 7));
    assertThat(read(30, 3_065)).isEqualTo(Use.of(256 * SECOND, 7));
  }

  @ParameterizedTest
  @CsvSource({"10, 499", "0, 501", "41, 501"})
  void a_counter_that_goes_back_or_an_odd_interval_begins_anew(long second, long cpuSeconds) {
    read(0, 500);
    assertThat(read(second, cpuSeconds)).isEqualTo(MEMORY_ONLY);
    assertThat(read(second + 10, cpuSeconds + 10)).isEqualTo(Use.of(SECOND, 7));
  }

  @Test
  void a_missed_reading_is_missing_and_then_bridged() {
    read(0, 0);
    assertThat(rates.next(Optional.empty(), Optional.empty(), Set.of(TASK), Map.of()))
        .isEqualTo(new UsageReport(Use.UNKNOWN, Optional.empty(), Map.of()));
    assertThat(read(20, 20)).isEqualTo(Use.of(SECOND, 7));
  }

  @Test
  void no_more_tasks_are_measured_than_a_heartbeat_carries() {
    TaskStatus runs =
        TaskStatus.of(TestTasks.THEN, TaskState.RUNNING, "")
            .withContainerStatus(new ContainerStatus("c", 1, 0));
    List<LocalTask> tasks =
        IntStream.rangeClosed(0, UsageReport.MAX_TASKS)
            .mapToObj(i -> TestTasks.assigned(i, TaskState.RUNNING, ContainerSpec.of("app")))
            .map(task -> new LocalTask(task, runs, false))
            .toList();
    assertThat(UsageRates.running(tasks)).hasSize(UsageReport.MAX_TASKS);
  }
}
