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
  int write(List<Arrival> batch, Instant now) {
    HistoryLine line = batch.get(0).line();
    Instant at = now.truncatedTo(ChronoUnit.MICROS);
    long before = database.through(line);
    long through = before;
    List<HistoryRow> rows = new ArrayList<>();
    for (Arrival arrival : batch) {
      if (arrival.index() <= through) {
        continue;
      }
      long missing = arrival.snapshot() ? arrival.index() : arrival.index() - 1;
      if (missing > through) {
        rows.add(HistoryRow.gap(line, through + 1, missing, why(arrival), at));
      }
      rows.addAll(arrival.rows());
      through = arrival.index();
    }
    if (through > before) {
      database.write(rows, line, through, now);
    }
    return rows.size();
  }

  private static String why(Arrival arrival) {
    return arrival.snapshot()
        ? "are missing: this manager received them as a snapshot"
        : "are missing: they could not be written in time";
  }
}
