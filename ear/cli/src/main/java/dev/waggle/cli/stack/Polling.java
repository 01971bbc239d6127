package dev.waggle.cli.stack;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The pause between polls, and the minimum timeout of a request near the deadline. */
record Polling(Duration pause, Duration minTimeout) {
  static final Polling DEFAULT = new Polling(Duration.ofMillis(500), Duration.ofSeconds(10));

  Deadline start(Duration time) {
    return new Deadline(this, System.nanoTime() + time.toNanos());
  }

  record Deadline(Polling polling, long nanoTime) {
    Duration requestTimeout(Duration max) {
      long remaining = Math.min(nanoTime - System.nanoTime(), max.toNanos());
      return Duration.ofNanos(Math.max(remaining, polling.minTimeout().toNanos()));
    }

    /** Pauses, and says whether there is time for another request. */
    boolean awaitNextPoll() {
      LockSupport.parkNanos(polling.pause().toNanos());
      return nanoTime - System.nanoTime() > 0;
    }
  }
}
