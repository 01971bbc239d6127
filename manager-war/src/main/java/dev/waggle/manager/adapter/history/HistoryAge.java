package dev.waggle.manager.adapter.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * From when on rows are kept. By the wall clock alone a manager whose clock is fast would delete
 * all of them at once: so what a row is older than another one, this process must have run, too.
 * Confined to one thread.
 */
final class HistoryAge {
  private final Duration limit;
  private Optional<Instant> reached = Optional.empty();
  private long checkedNanos;

  /**
   * @param limit how old a row may become
   */
  HistoryAge(Duration limit) {
    this.limit = limit;
  }

  /**
   * What was written before that is too old.
   *
   * @param oldest when the oldest row was written, by the clock of whoever led then
   * @param now by the wall clock
   * @param nanos by the monotonic clock
   */
  Instant horizon(Instant oldest, Instant now, long nanos) {
    Instant last = reached.orElse(oldest).plusNanos(reached.isEmpty() ? 0 : nanos - checkedNanos);
    // Nothing is written for so long only by a clock that was wrong, or while the node was off.
    Instant next = Duration.between(last, oldest).compareTo(limit) > 0 ? oldest : last;
    reached = Optional.of(next);
    checkedNanos = nanos;
    Instant tooOld = now.minus(limit);
    return next.isBefore(tooOld) ? next : tooOld;
  }
}
