package dev.waggle.manager.adapter.history;

import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Keeps one database within its limits. Confined to the thread that writes it. */
final class Pruning {
  static final Duration EVERY = Duration.ofMinutes(10);

  private final long maxRows;
  private final HistoryAge age;
  private final InstantSource clock;
  private final LongSupplier nanoTime;
  private long rowsSince;
  private long lastNanos;

  /**
   * @param nanoTime a monotonic clock
   */
  Pruning(HistorySettings settings, InstantSource clock, LongSupplier nanoTime) {
    this.maxRows = settings.maxRows();
    this.age = new HistoryAge(settings.maxAge());
    this.clock = clock;
    this.nanoTime = nanoTime;
    this.lastNanos = nanoTime.getAsLong() - EVERY.toNanos();
  }

  void written(int rows) {
    rowsSince += rows;
  }

  void ifDue(HistoryDatabase open) {
    long now = nanoTime.getAsLong();
    if (rowsSince > maxRows / 10 || now - lastNanos >= EVERY.toNanos()) {
      // Reset first, so that a failing prune is not retried before every write.
      lastNanos = now;
      rowsSince = 0;
      open.oldest()
          .map(oldest -> age.horizon(oldest, clock.instant(), now))
          .ifPresent(horizon -> open.prune(maxRows, horizon));
    }
  }
}
