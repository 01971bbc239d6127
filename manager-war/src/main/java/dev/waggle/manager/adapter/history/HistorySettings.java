package dev.waggle.manager.adapter.history;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The history's location and limits.
 *
 * @param directory created with mode 0700 at the first write
 * @param maxRows the maximum number of rows; the oldest are deleted first
 * @param maxAge how old a row may become
 * @param queuedRows the maximum number of unwritten rows; further entries are dropped
 * @param shared the database that rows are copied to, under the same limits
 */
public record HistorySettings(
    Path directory,
    long maxRows,
    Duration maxAge,
    int queuedRows,
    Optional<PostgresAddress> shared) {
  /** About 40 MB on the disk. */
  public static final long DEFAULT_ROWS = 100_000;

  public static final Duration DEFAULT_AGE = Duration.ofDays(30);

  /** About 10 MB of memory, while the database is unavailable. */
  public static final int QUEUED_ROWS = 20_000;

  public HistorySettings {
    if (maxRows < 1 || !maxAge.isPositive() || queuedRows < 1) {
      throw new IllegalArgumentException(maxRows + " rows, " + maxAge + ", " + queuedRows);
    }
  }
}
