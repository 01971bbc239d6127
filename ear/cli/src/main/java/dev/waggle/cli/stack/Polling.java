package dev.waggle.cli.stack;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The pause between polls, and the minimum timeout of a request near the deadline. */
record Polling(Duration pause, Duration shortestRequest) {
  static final Polling USUAL = new Polling(Duration.ofMillis(500), Duration.ofSeconds(10));

  Deadline start(Duration time) {
    return new Deadline(this, System.nanoTime() + time.toNanos());
  }

  record Deadline(Polling polling, long nanoTime) {
    Duration limit(Duration longest) {
      long left = Math.min(nanoTime - System.nanoTime(), longest.toNanos());
      return Duration.ofNanos(Math.max(left, polling.shortestRequest().toNanos()));
    }

    /** Pauses, and says whether there is time for another request. */
    boolean allowsAnother() {
      LockSupport.parkNanos(polling.pause().toNanos());
      return nanoTime - System.nanoTime() > 0;
    }
  }
}
