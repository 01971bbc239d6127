package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.image.OrderedPulls;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Carries out the {@link OrderedPulls}, each on a thread of its own. */
final class PullRunner {
  private final BiConsumer<PullOrder, Consumer<Progress>> puller;
  private final Executor retry;
  private final Executor worker;
  private final Executor loop;
  private final OrderedPulls pulls = new OrderedPulls(this::start);

  PullRunner(
      BiConsumer<PullOrder, Consumer<Progress>> puller,
      Executor retry,
      Executor worker,
      Executor loop) {
    this.puller = puller;
    this.retry = retry;
    this.worker = worker;
    this.loop = loop;
  }

  OrderedPulls core() {
    return pulls;
  }

  private Runnable start(PullOrder order) {
    FutureTask<Boolean> pull = new FutureTask<>(() -> retry.execute(() -> attempt(order)), true);
    worker.execute(pull);
    return () -> pull.cancel(true);
  }

  /** Throws for {@link PullRetry} if the engine fails, which says nothing about the image. */
  private void attempt(PullOrder order) {
    try {
      puller.accept(
          order,
          progress ->
              report(
                  order,
                  progress.trouble().isPresent()
                      ? PullReport.State.STALLED
                      : PullReport.State.PULLING,
                  progress.trouble().orElse(progress.message())));
      report(order, PullReport.State.PRESENT, "");
    } catch (EngineFailure e) {
      report(
          order, e.isTemporary() ? PullReport.State.STALLED : PullReport.State.MISSING, e.text());
      if (e.isTemporary()) {
        throw e;
      }
    } catch (RuntimeException e) {
      report(order, PullReport.State.MISSING, e.toString());
    }
  }

  private void report(PullOrder order, PullReport.State state, String text) {
    loop.execute(() -> pulls.onReport(order, new PullReport(order.id(), state, text)));
  }
}
