package dev.waggle.manager.adapter.history;

import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Keeps one database within its limits. Confined to the thread that writes it. */
final class Pruning {
  static final Duration INTERVAL = Duration.ofMinutes(10);

  private final long maxRows;
  private final HistoryAge age;
  private final InstantSource clock;
  private final LongSupplier nanoTime;
  private long newRows;
  private long lastNanos;

  /**
   * @param nanoTime a monotonic clock
   */
  Pruning(HistorySettings settings, InstantSource clock, LongSupplier nanoTime) {
    this.maxRows = settings.maxRows();
    this.age = new HistoryAge(settings.maxAge());
    this.clock = clock;
    this.nanoTime = nanoTime;
    this.lastNanos = nanoTime.getAsLong() - INTERVAL.toNanos();
  }

  void addRows(int rows) {
    newRows += rows;
  }

  void pruneIfDue(HistoryDatabase db) {
    long now = nanoTime.getAsLong();
    if (newRows > maxRows / 10 || now - lastNanos >= INTERVAL.toNanos()) {
      // Reset first, so that a failing prune is not retried before every write.
      lastNanos = now;
      newRows = 0;
      db.oldest()
          .map(oldest -> age.cutoff(oldest, clock.instant(), now))
          .ifPresent(cutoff -> db.prune(maxRows, cutoff));
    }
  }
}
