package dev.waggle.manager.core.reading.history.rewind;

import java.time.Instant;
import java.util.List;

/**
 * The time that a view of the past shows.
 *
 * @param unknown sentences that describe what could not be reconstructed
 */
public record PastMoment(Instant at, List<String> unknown) {
  public PastMoment {
    unknown = List.copyOf(unknown);
  }
}
