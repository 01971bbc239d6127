package dev.waggle.manager.app.membership;

import dev.waggle.manager.core.membership.lifecycle.LocalStatus;
import dev.waggle.manager.core.membership.lifecycle.NodeAction;
import dev.waggle.manager.core.membership.lifecycle.NodeEffect;
import dev.waggle.manager.core.membership.lifecycle.NodeEvent;
import dev.waggle.manager.core.membership.lifecycle.NodeFacts;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.manager.core.membership.lifecycle.NodeStepper;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The thread of the {@link NodeStepper}, the state machine of this node's membership. It never
 * blocks: actions run on a second thread, queries on a pool, and their results come back as events.
 */
final class NodeLoop implements AutoCloseable {
  private static final Logger LOG = System.getLogger(NodeLoop.class.getName());
  private static final Rejection STOPPED =
      Rejection.unavailable(
          "This node is stopping. \"docker info\" shows its state after a start.");
  private static final long SHUTDOWN_SECONDS = 5;

  private final NodeFacts facts;
  private final NodeStepper stepper;
  private final Adapters adapters;
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(1, task -> Threads.daemon("waggle-node", task));
  private final ExecutorService actions =
      Executors.newSingleThreadExecutor(task -> Threads.daemon("waggle-node-action", task));
  private final ExecutorService queries =
      Executors.newCachedThreadPool(task -> Threads.daemon("waggle-node-query", task));
  private final AtomicLong requestIds = new AtomicLong();
  private final Map<Long, CompletableFuture<Void>> pending = new ConcurrentHashMap<>();
  private final Map<Long, Future<?>> running = new HashMap<>();
  private Optional<Future<?>> alarm = Optional.empty();

  /** Answers a query; may block. */
  interface Answers {
    Object handle(NodeQuery<?> query) throws InterruptedException;
  }

  /** The adapters that carry out the stepper's effects. */
  record Adapters(Consumer<LocalStatus> publish, Consumer<NodeAction> perform, Answers answers) {}

  NodeLoop(NodeFacts facts, Adapters adapters) {
    this.facts = facts;
    this.stepper = new NodeStepper(facts);
    this.adapters = adapters;
    thread.setRemoveOnCancelPolicy(true);
  }

  /** Posts an event from any thread. After {@link #close} it is dropped, as in a crash. */
  void post(NodeEvent event) {
    onThread(() -> step(event));
  }

  CompletableFuture<Void> request(NodeRequest request) {
    long requestId = requestIds.incrementAndGet();
    CompletableFuture<Void> answer = new CompletableFuture<>();
    pending.put(requestId, answer);
    post(new NodeEvent.Requested(requestId, request));
    if (thread.isShutdown()) {
      refuseAll();
    }
    return answer;
  }

  private void onThread(Runnable work) {
    try {
      thread.execute(work);
    } catch (RejectedExecutionException _) {
      LOG.log(Level.DEBUG, "dropping an event: the node has stopped");
    }
  }

  private void step(NodeEvent event) {
    OptionalLong deadline;
    try {
      stepper.step(event).forEach(this::carryOutOrLog);
      deadline = stepper.deadlineNanos();
    } catch (RuntimeException | Error e) {
      log(e);
      deadline = OptionalLong.of(facts.nanos() + TimeUnit.SECONDS.toNanos(1));
    }
    alarm.ifPresent(timer -> timer.cancel(false));
    // Do not schedule Long.MAX_VALUE for "no deadline": it overflows and stalls the executor.
    if (deadline.isPresent()) {
      Runnable wakeUp = () -> step(new NodeEvent.TimePassed());
      long delay = deadline.getAsLong() - facts.nanos();
      alarm = Optional.of(thread.schedule(wakeUp, delay, TimeUnit.NANOSECONDS));
    }
  }

  /** Logs a failure, so that the following effects still run. */
  private void carryOutOrLog(NodeEffect effect) {
    try {
      carryOut(effect);
    } catch (RuntimeException | Error e) {
      log(e);
    }
  }

  private void log(Throwable failure) {
    LOG.log(
        thread.isShutdown() ? Level.DEBUG : Level.ERROR, "the node's lifecycle failed", failure);
  }

  private void carryOut(NodeEffect effect) {
    switch (effect) {
      case NodeEffect.Publish publish -> adapters.publish().accept(publish.status());
      case NodeEffect.Perform perform -> {
        Runnable action = () -> adapters.perform().accept(perform.action());
        start(actions, perform.job(), Executors.callable(action, true));
      }
      case NodeEffect.Send send ->
          start(queries, send.job(), () -> adapters.answers().handle(send.query()));
      case NodeEffect.Cancel cancel ->
          Optional.ofNullable(running.remove(cancel.job())).ifPresent(job -> job.cancel(true));
      case NodeEffect.Reply reply -> answer(reply.client(), reply.failure());
      case NodeEffect.Log line -> {
        LOG.log(line.level(), line.message());
        line.cause().ifPresent(cause -> LOG.log(Level.DEBUG, "stack trace of the failure", cause));
      }
    }
  }

  private void start(ExecutorService executor, long job, Callable<?> work) {
    Runnable report =
        () -> {
          NodeEvent end = outcome(job, work);
          onThread(() -> {
            running.remove(job);
            step(end);
          });
        };
    try {
      running.put(job, executor.submit(report));
    } catch (OutOfMemoryError noThread) {
      post(failed(job, noThread));
    }
  }

  /** Turns every outcome into an event, because the stepper would otherwise wait forever. */
  private static NodeEvent outcome(long job, Callable<?> work) {
    try {
      return new NodeEvent.Completed(job, work.call());
    } catch (Exception | Error e) {
      return failed(job, e);
    }
  }

  private static NodeEvent failed(long job, Throwable cause) {
    return new NodeEvent.JobFailed(
        job,
        cause instanceof RuntimeException unchecked
            ? unchecked
            : new IllegalStateException(cause.toString(), cause));
  }

  private void answer(long requestId, Optional<RuntimeException> failure) {
    CompletableFuture<Void> answer = pending.remove(requestId);
    if (answer != null) {
      failure.ifPresentOrElse(answer::completeExceptionally, () -> answer.complete(null));
    }
  }

  private void refuseAll() {
    pending
        .keySet()
        .forEach(requestId -> answer(requestId, Optional.of(new RejectedException(STOPPED))));
  }

  /** Abandons work in progress, as a crash would. */
  @Override
  public void close() {
    thread.shutdownNow();
    queries.shutdownNow();
    actions.shutdownNow();
    refuseAll();
    try {
      actions.awaitTermination(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
