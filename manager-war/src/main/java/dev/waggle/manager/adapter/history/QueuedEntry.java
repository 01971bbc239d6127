package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRow;
import java.util.List;

/**
 * An item of the history's write queue: an applied Raft log entry with its history rows (possibly
 * none), or a snapshot that replaces the entries up to its index.
 */
record QueuedEntry(HistoryLine line, long index, boolean snapshot, List<HistoryRow> rows) {
  QueuedEntry {
    rows = List.copyOf(rows);
  }

  /** Returns how much it counts against the queue's limit. */
  int weight() {
    return rows.size() + 1;
  }
}
