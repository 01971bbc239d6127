package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.node.Threads;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Enforces a per-call timeout, which {@code @Timeout} cannot express. It interrupts the call,
 * because the HTTP client's own timeout has no effect on a unix socket. Thread-safe.
 */
final class TimeLimit {
  private final ScheduledThreadPoolExecutor clock =
      new ScheduledThreadPoolExecutor(1, work -> Threads.daemon("waggle-limit", work));

  TimeLimit() {
    clock.setRemoveOnCancelPolicy(true);
    clock.setKeepAliveTime(30, TimeUnit.SECONDS);
    clock.allowCoreThreadTimeOut(true);
  }

  /**
   * Runs {@code call} on the caller's thread.
   *
   * @param late the error message for a timeout
   * @throws EngineFailure a temporary one if it takes longer
   */
  <T> T within(Duration limit, String late, Supplier<T> call) {
    return within(limit, broken -> EngineFailure.temporary(late, broken), call);
  }

  /** Runs {@code call}. On a timeout, {@code late} maps the interrupted call's exception. */
  <T> T within(Duration limit, UnaryOperator<RuntimeException> late, Supplier<T> call) {
    Call underWay = new Call(Thread.currentThread());
    Future<?> alarm = clock.schedule(underWay::giveUp, limit.toMillis(), TimeUnit.MILLISECONDS);
    try {
      return call.get();
    } catch (RuntimeException e) {
      throw underWay.isGivenUp() ? late.apply(e) : e;
    } finally {
      alarm.cancel(false);
      underWay.end();
    }
  }

  private static final class Call {
    private final Thread caller;
    private boolean ended;
    private boolean givenUp;

    Call(Thread caller) {
      this.caller = caller;
    }

    synchronized void giveUp() {
      if (!ended) {
        givenUp = true;
        caller.interrupt();
      }
    }

    synchronized boolean isGivenUp() {
      return givenUp;
    }

    /** Clears the timeout's interrupt, so that it does not affect the thread's later work. */
    synchronized void end() {
      ended = true;
      if (givenUp) {
        Thread.interrupted();
      }
    }
  }
}
