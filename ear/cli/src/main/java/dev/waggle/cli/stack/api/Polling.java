package dev.waggle.cli.stack.api;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * @param minTimeout of a request near the deadline
 * @param silence after which a command says what it waits for
 */
public record Polling(Duration pause, Duration minTimeout, Duration silence) {
  public static final Polling DEFAULT =
      new Polling(Duration.ofMillis(500), Duration.ofSeconds(10), Duration.ofSeconds(55));

  public Deadline start(Duration time) {
    return new Deadline(this, System.nanoTime() + time.toNanos());
  }

  public record Deadline(Polling polling, long nanoTime) {
    Duration requestTimeout(Duration max) {
      long remaining = Math.min(nanoTime - System.nanoTime(), max.toNanos());
      return Duration.ofNanos(Math.max(remaining, polling.minTimeout().toNanos()));
    }

    /** Pauses, and says whether there is time for another request. */
    public boolean awaitNextPoll() {
      LockSupport.parkNanos(polling.pause().toNanos());
      return nanoTime - System.nanoTime() > 0;
    }
  }
}
