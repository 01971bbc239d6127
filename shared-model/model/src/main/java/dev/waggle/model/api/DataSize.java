package dev.waggle.model.api;

import java.time.Instant;
import java.util.Optional;

/**
 * The disk usage of a volume or path, as its node last measured it.
 *
 * @param bytes empty before the first measurement, and if it failed or was cut short
 * @param freeBytes of the file system that has the data
 * @param cutShort whether the measurement reached its time limit
 * @param measuring whether a new measurement is due or under way
 */
public record DataSize(
    Optional<Long> bytes,
    Optional<Long> freeBytes,
    Optional<Instant> measuredAt,
    boolean cutShort,
    boolean measuring) {
  public static final DataSize UNKNOWN =
      new DataSize(Optional.empty(), Optional.empty(), Optional.empty(), false, false);

  public DataSize whileMeasuring() {
    return new DataSize(bytes, freeBytes, measuredAt, cutShort, true);
  }
}
