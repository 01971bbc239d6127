package dev.waggle.agent.adapter.mesh;

import dev.waggle.node.Threads;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The time from a break of the engine's event stream until shortly after it answers again. An
 * engine that starts flushes its chains before it answers, so no event tells when: the firewall is
 * polled.
 */
final class EngineRestart {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration AFTERWARDS = Duration.ofSeconds(3);

  private final Runnable wake;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(work -> Threads.daemon("waggle-firewall", work));
  private long breaks;
  private long answeredBreaks;
  private long overAtNanos = System.nanoTime();
  private boolean scheduled;

  EngineRestart(Runnable wake) {
    this.wake = wake;
  }

  void streamBroke() {
    synchronized (this) {
      breaks++;
    }
    wake.run();
  }

  synchronized long breaks() {
    return breaks;
  }

  /** The engine has answered a request that began after so many {@link #breaks}. */
  synchronized void answered(long after) {
    if (after > answeredBreaks) {
      answeredBreaks = after;
      overAtNanos = System.nanoTime() + AFTERWARDS.toNanos();
    }
  }

  /** Whether it lasts. If so, the caller is woken soon to ask again. */
  synchronized boolean poll() {
    boolean lasts = breaks > answeredBreaks || overAtNanos - System.nanoTime() > 0;
    if (lasts && !scheduled && !timer.isShutdown()) {
      scheduled = true;
      var unused = timer.schedule(this::ring, POLL.toMillis(), TimeUnit.MILLISECONDS);
    }
    return lasts;
  }

  synchronized void close() {
    timer.shutdownNow();
  }

  private void ring() {
    synchronized (this) {
      scheduled = false;
    }
    wake.run();
  }
}
