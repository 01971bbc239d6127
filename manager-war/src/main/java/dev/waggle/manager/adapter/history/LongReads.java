package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.node.WorkLimiter;
import java.time.Duration;
import java.util.function.Supplier;

/** Keeps reads of many rows from taking all processors of a manager. Thread-safe. */
final class LongReads {
  private static final int MAX_RUNNING = 2;
  private static final int MAX_WAITING = 6;

  private final WorkLimiter limiter =
      new WorkLimiter(MAX_RUNNING, MAX_WAITING, Duration.ofSeconds(10));

  <T> Verdict<T> run(Supplier<Verdict<T>> read) {
    return limiter.run(
        read,
        () ->
            Verdict.refused(
                Rejection.unavailable(
                    "too many clients are searching this manager's history: try again")));
  }
}
