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
 * Gives up calls that take too long, each by a limit of its own, which {@code @Timeout} cannot
 * have. An interrupt ends them: the limit of a client's connection does nothing on a unix socket.
 * Thread-safe.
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
   * What {@code call} returns, on the caller's thread.
   *
   * @param late what the failure says if it takes longer
   * @throws EngineFailure a temporary one if it takes longer
   */
  <T> T within(Duration limit, String late, Supplier<T> call) {
    return within(limit, broken -> EngineFailure.temporary(late, broken), call);
  }

  /** The same with another failure, made from what the interrupted call has thrown. */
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

    /** The interrupt was for the call, not for what its thread does next. */
    synchronized void end() {
      ended = true;
      if (givenUp) {
        Thread.interrupted();
      }
    }
  }
}
