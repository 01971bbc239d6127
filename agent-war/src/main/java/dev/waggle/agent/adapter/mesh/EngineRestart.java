package dev.waggle.agent.adapter.mesh;

import dev.waggle.node.Threads;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Tracks a possible engine restart, from a break of the event stream until shortly after the engine
 * answers again. A starting engine flushes its iptables chains before it sends any event, so the
 * firewall is polled during that time.
 */
final class EngineRestart {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration POLL_AFTER_RESTART = Duration.ofSeconds(3);

  private final Runnable wake;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(work -> Threads.daemon("waggle-firewall", work));
  private long breaks;
  private long answeredBreaks;
  private long pollUntilNanos = System.nanoTime();
  private boolean scheduled;

  EngineRestart(Runnable wake) {
    this.wake = wake;
  }

  void onStreamBroken() {
    synchronized (this) {
      breaks++;
    }
    wake.run();
  }

  synchronized long breaks() {
    return breaks;
  }

  /**
   * Records a response to a request that was sent when {@link #breaks} was {@code breaksAtRequest}.
   */
  synchronized void onResponse(long breaksAtRequest) {
    if (breaksAtRequest > answeredBreaks) {
      answeredBreaks = breaksAtRequest;
      pollUntilNanos = System.nanoTime() + POLL_AFTER_RESTART.toNanos();
    }
  }

  /** Whether the restart may still be in progress. If so, schedules a wake-up to poll again. */
  synchronized boolean poll() {
    boolean inProgress = breaks > answeredBreaks || pollUntilNanos - System.nanoTime() > 0;
    if (inProgress && !scheduled && !timer.isShutdown()) {
      scheduled = true;
      var unused = timer.schedule(this::onTimer, POLL.toMillis(), TimeUnit.MILLISECONDS);
    }
    return inProgress;
  }

  synchronized void close() {
    timer.shutdownNow();
  }

  private void onTimer() {
    synchronized (this) {
      scheduled = false;
    }
    wake.run();
  }
}
