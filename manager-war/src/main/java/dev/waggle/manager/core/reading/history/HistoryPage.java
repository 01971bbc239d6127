package dev.waggle.manager.core.reading.history;

import java.util.List;
import java.util.Optional;

/**
 * One page of the result of a history query.
 *
 * @param rows newest first
 * @param next the cursor for older rows, if there may be any
 */
public record HistoryPage(List<HistoryRow> rows, Optional<String> next) {
  public HistoryPage {
    rows = List.copyOf(rows);
  }
}
