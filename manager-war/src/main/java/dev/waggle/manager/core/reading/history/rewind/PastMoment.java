package dev.waggle.manager.core.reading.history.rewind;

import java.time.Instant;
import java.util.List;

/**
 * What a view of the past says beside its rows.
 *
 * @param unknown sentences about what the history cannot tell
 */
public record PastMoment(Instant at, List<String> unknown) {
  public PastMoment {
    unknown = List.copyOf(unknown);
  }
}
