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
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, work -> Threads.daemon("waggle-limit", work));

  TimeLimit() {
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(30, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
  }

  /**
   * Runs {@code call} on the caller's thread.
   *
   * @param onTimeout the error message for a timeout
   * @throws EngineFailure a temporary one if it takes longer
   */
  <T> T within(Duration limit, String onTimeout, Supplier<T> call) {
    return within(limit, cause -> EngineFailure.temporary(onTimeout, cause), call);
  }

  /** Runs {@code call}. On a timeout, {@code onTimeout} maps the interrupted call's exception. */
  <T> T within(Duration limit, UnaryOperator<RuntimeException> onTimeout, Supplier<T> call) {
    Call running = new Call(Thread.currentThread());
    Future<?> alarm = timer.schedule(running::timeOut, limit.toMillis(), TimeUnit.MILLISECONDS);
    try {
      return call.get();
    } catch (RuntimeException e) {
      throw running.hasTimedOut() ? onTimeout.apply(e) : e;
    } finally {
      alarm.cancel(false);
      running.end();
    }
  }

  private static final class Call {
    private final Thread caller;
    private boolean ended;
    private boolean timedOut;

    Call(Thread caller) {
      this.caller = caller;
    }

    synchronized void timeOut() {
      if (!ended) {
        timedOut = true;
        caller.interrupt();
      }
    }

    synchronized boolean hasTimedOut() {
      return timedOut;
    }

    /** Clears the timeout's interrupt, so that it does not affect the thread's later work. */
    synchronized void end() {
      ended = true;
      if (timedOut) {
        Thread.interrupted();
      }
    }
  }
}
