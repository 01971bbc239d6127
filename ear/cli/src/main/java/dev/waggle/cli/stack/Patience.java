package dev.waggle.cli.stack;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * How long the command waits.
 *
 * @param pause between two polls or attempts
 * @param shortestRequest what a request gets, however little time is left
 */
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
