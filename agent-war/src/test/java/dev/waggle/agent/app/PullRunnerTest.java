package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.image.OrderedPulls;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.PullOrder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PullRunnerTest {
  private static final PullOrder ORDER =
      new PullOrder(
          "a.1", new ServiceId("s".repeat(25)), 1, "app:2", List.of("password"), List.of());

  private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
  private final BlockingQueue<EngineFailure> failures = new LinkedBlockingQueue<>();
  private final CountDownLatch interrupted = new CountDownLatch(1);
  private final OrderedPulls pulls =
      new PullRunner(
              this::pullAhead,
              Guards.around(Executor.class, new PullRetry()),
              Threads.perTask("pull"),
              loop::add)
          .core();

  private void pullAhead(PullOrder order, Consumer<Progress> progress) {
    progress.accept(new Progress("1 of 2 layers", Optional.empty()));
    try {
      throw failures.take();
    } catch (InterruptedException e) {
      interrupted.countDown();
      throw EngineFailure.interrupted(e);
    }
  }

  private void order(PullOrder... orders) {
    pulls.onOrders(
        new ManagerMessage.Pulls(
            new Fence(new ClusterId("c".repeat(25)), 0, 1, 1), List.of(orders)),
        new NodeTasks(Optional.empty(), List.of()).work());
  }

  private List<String> nextReports() throws InterruptedException {
    loop.poll(1, TimeUnit.MINUTES).run();
    return pulls.reports().stream().map(report -> report.state() + " " + report.text()).toList();
  }

  @Test
  void an_engine_that_fails_is_tried_again_and_a_missing_image_is_not()
      throws InterruptedException {
    failures.add(EngineFailure.temporary("no engine"));
    failures.add(EngineFailure.unclear("pruned"));
    failures.add(EngineFailure.fatal("No such image"));
    order(ORDER);
    order(ORDER);

    for (String expected :
        List.of(
            "PULLING 1 of 2 layers",
            "STALLED no engine",
            "PULLING 1 of 2 layers",
            "STALLED pruned",
            "PULLING 1 of 2 layers",
            "MISSING No such image")) {
      assertThat(nextReports()).containsExactly(expected);
    }
    assertThat(ORDER.toString()).doesNotContain("password");
  }

  @Test
  void a_withdrawn_order_is_cancelled_and_not_reported() throws InterruptedException {
    order(ORDER);
    assertThat(nextReports()).hasSize(1);

    order();

    assertThat(interrupted.await(1, TimeUnit.MINUTES)).isTrue();
    assertThat(nextReports()).isEmpty();
  }
}
