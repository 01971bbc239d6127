package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRow;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the rows of Raft log entries to a database, in order. It skips entries that are already
 * stored, and records missing entries as one gap row. Confined to the writer thread.
 */
final class Projection {
  private final HistoryDatabase database;

  Projection(HistoryDatabase database) {
    this.database = database;
  }

  /** Writes a batch, which must belong to one log. Returns the number of rows written. */
  int write(List<QueuedEntry> batch, Instant now) {
    HistoryLine line = batch.getFirst().line();
    Instant at = now.truncatedTo(ChronoUnit.MICROS);
    long stored = database.lastIndex(line);
    long lastIndex = stored;
    List<HistoryRow> rows = new ArrayList<>();
    for (QueuedEntry arrival : batch) {
      if (arrival.index() <= lastIndex) {
        continue;
      }
      long gapEnd = arrival.snapshot() ? arrival.index() : arrival.index() - 1;
      if (gapEnd > lastIndex) {
        rows.add(HistoryRow.gap(line, lastIndex + 1, gapEnd, gapReason(arrival), at));
      }
      rows.addAll(arrival.rows());
      lastIndex = arrival.index();
    }
    if (lastIndex > stored) {
      database.write(rows, line, lastIndex, now);
    }
    return rows.size();
  }

  private static String gapReason(QueuedEntry arrival) {
    return arrival.snapshot()
        ? "are missing: this manager received them as a snapshot"
        : "are missing: they could not be written in time";
  }
}
