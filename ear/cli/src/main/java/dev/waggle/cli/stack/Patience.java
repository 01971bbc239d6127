package dev.waggle.cli.stack;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The pause between polls, and the least time that a request gets near the deadline. */
record Patience(Duration pause, Duration shortestRequest) {
  static final Patience USUAL = new Patience(Duration.ofMillis(500), Duration.ofSeconds(10));

  Deadline start(Duration time) {
    return new Deadline(this, System.nanoTime() + time.toNanos());
  }

  record Deadline(Patience patience, long nanoTime) {
    Duration limit(Duration longest) {
      long left = Math.min(nanoTime - System.nanoTime(), longest.toNanos());
      return Duration.ofNanos(Math.max(left, patience.shortestRequest().toNanos()));
    }

    /** Pauses, and says whether there is time for another request. */
    boolean allowsAnother() {
      LockSupport.parkNanos(patience.pause().toNanos());
      return nanoTime - System.nanoTime() > 0;
    }
  }
}
