package dev.waggle.agent.adapter.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.model.id.TaskId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class ProcessWatchTest {
  @Test
  void a_task_that_cannot_be_checked_costs_the_others_nothing_and_is_asked_for_again()
      throws InterruptedException {
    AtomicInteger checks = new AtomicInteger();
    Map<TaskId, BooleanSupplier> running = ProcessWatch.newExitChecks();
    running.put(
        TestTasks.id(1),
        () -> {
          if (checks.incrementAndGet() < 3) {
            throw new UncheckedIOException(new IOException("too many open files"));
          }
          return true;
        });
    BlockingQueue<TaskId> told = new LinkedBlockingQueue<>();
    ProcessWatch watch = ProcessWatch.start(running, told::add);
    try {
      assertThat(told.poll(30, TimeUnit.SECONDS)).isEqualTo(TestTasks.id(1));
      running.put(TestTasks.id(2), () -> true);
      assertThat(told.poll(30, TimeUnit.SECONDS)).isEqualTo(TestTasks.id(2));
    } finally {
      watch.close();
    }
  }
}
