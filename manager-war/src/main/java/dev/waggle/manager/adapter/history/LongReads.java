package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.decision.Verdict;
import dev.waggle.manager.core.state.Rejection;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Keeps reads of many rows from taking all processors of a manager. Thread-safe. */
final class LongReads {
  private static final int AT_ONCE = 2;
  private static final long WAIT_SECONDS = 10;

  private final Semaphore turns = new Semaphore(AT_ONCE, true);

  <T> Verdict<T> run(Supplier<Verdict<T>> read) {
    try {
      if (turns.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
        try {
          return read.get();
        } finally {
          turns.release();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Verdict.refused(
        Rejection.unavailable("too many clients are searching this manager's history: try again"));
  }
}
