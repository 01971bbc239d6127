package dev.waggle.manager.adapter.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Computes the cutoff time for pruning old rows. With a wall clock that is ahead, a manager would
 * delete all rows at once. So the cutoff starts at the oldest row and advances no faster than the
 * monotonic clock. Confined to one thread.
 */
final class HistoryAge {
  private final Duration limit;
  private Optional<Instant> lastCutoff = Optional.empty();
  private long checkedNanos;

  /**
   * @param limit how old a row may become
   */
  HistoryAge(Duration limit) {
    this.limit = limit;
  }

  /**
   * Returns the cutoff: rows written before it are too old.
   *
   * @param oldest when the oldest row was written, by the clock of the leader at that time
   * @param now by the wall clock
   * @param nanos by the monotonic clock
   */
  Instant cutoff(Instant oldest, Instant now, long nanos) {
    Instant last =
        lastCutoff.orElse(oldest).plusNanos(lastCutoff.isEmpty() ? 0 : nanos - checkedNanos);
    // Skip a gap longer than the limit: the clock was wrong, or the node was off.
    Instant next = Duration.between(last, oldest).compareTo(limit) > 0 ? oldest : last;
    lastCutoff = Optional.of(next);
    checkedNanos = nanos;
    Instant tooOld = now.minus(limit);
    return next.isBefore(tooOld) ? next : tooOld;
  }
}
