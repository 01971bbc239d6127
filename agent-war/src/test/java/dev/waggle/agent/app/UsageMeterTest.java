package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.usage.Counters;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.model.usage.UsageReport;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UsageMeterTest {
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final Duration BUDGET = Duration.ofSeconds(60);

  private final Semaphore stuck = new Semaphore(0);

  @AfterEach
  void release() {
    stuck.release(10_000);
  }

  /** Only task 0 has counters in the kernel. */
  private static Map<TaskId, ContainerStatus> tasks(int others) {
    return IntStream.rangeClosed(0, others)
        .boxed()
        .collect(
            Collectors.toMap(TestTasks::id, i -> new ContainerStatus("c" + i, i == 0 ? 1 : 0, 0)));
  }

  @Test
  void the_engine_is_asked_for_the_rest_and_a_failure_costs_one_figure()
      throws InterruptedException {
    Gauges gauges =
        new FakeGauges() {
          @Override
          public Optional<Counters> queryEngine(ContainerStatus container) {
            if (container.containerId().equals("c1")) {
              throw EngineFailure.temporary("no answer");
            }
            return super.queryEngine(container);
          }
        };
    try (UsageMeter meter = new UsageMeter(gauges, BUDGET)) {
      UsageReport report = meter.sample(tasks(2));
      assertThat(report.tasks().values())
          .map(use -> use.memoryBytes().orElseThrow())
          .containsExactly(FakeGauges.READ, FakeGauges.ASKED);
      assertThat(report.disk()).isPresent();
    }
  }

  @Test
  void an_engine_and_a_disk_that_hang_cost_their_figures_and_a_fixed_number_of_threads()
      throws InterruptedException {
    Gauges gauges =
        new FakeGauges() {
          @Override
          public Optional<Counters> queryEngine(ContainerStatus container) {
            stuck.acquireUninterruptibly();
            return super.queryEngine(container);
          }

          @Override
          public Optional<DiskUse> disk() {
            stuck.acquireUninterruptibly();
            return super.disk();
          }
        };
    try (UsageMeter meter = new UsageMeter(gauges, SHORT)) {
      for (int i = 0; i < 3; i++) {
        assertThat(meter.sample(tasks(200)).disk()).isEmpty();
      }
      await().atMost(BUDGET).until(() -> meter.sample(tasks(200)).tasks().size() == 1);
      assertThat(stuck.getQueueLength()).isLessThanOrEqualTo(UsageMeter.MAX_ENGINE_CALLS + 1);

      release();
      await()
          .atMost(BUDGET)
          .until(
              () -> meter.sample(tasks(1)),
              report -> report.tasks().size() == 2 && report.disk().isPresent());
    }
  }

  @Test
  void containers_that_never_answer_do_not_starve_the_others() {
    int last = 2 * UsageMeter.MAX_ENGINE_CALLS + 1;
    Gauges gauges =
        new FakeGauges() {
          @Override
          public Optional<Counters> queryEngine(ContainerStatus container) {
            try {
              stuck.acquire(container.containerId().equals("c" + last) ? 0 : 1);
            } catch (InterruptedException e) {
              throw EngineFailure.interrupted(e);
            }
            return super.queryEngine(container);
          }
        };
    try (UsageMeter meter = new UsageMeter(gauges, SHORT)) {
      await()
          .atMost(BUDGET)
          .until(() -> meter.sample(tasks(last)).tasks().containsKey(TestTasks.id(last)));
    }
  }

  @Test
  void a_container_that_does_not_answer_is_asked_less_and_less_often_until_it_does()
      throws InterruptedException {
    AtomicInteger asked = new AtomicInteger();
    Gauges gauges =
        new FakeGauges() {
          @Override
          public Optional<Counters> queryEngine(ContainerStatus container) {
            if (asked.incrementAndGet() <= 7) {
              throw EngineFailure.temporary("timed out");
            }
            return super.queryEngine(container);
          }
        };
    try (UsageMeter meter = new UsageMeter(gauges, BUDGET)) {
      for (int i = 0; i < 1 + 2 + 4 + 8 + 16 + 32 + 32; i++) {
        assertThat(meter.sample(tasks(1)).tasks()).hasSize(1);
      }
      for (int i = 0; i < 2; i++) {
        assertThat(meter.sample(tasks(1)).tasks()).hasSize(2);
      }
    }
  }
}
