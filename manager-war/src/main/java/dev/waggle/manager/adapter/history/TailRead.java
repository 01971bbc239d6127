package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.HistoryTail;
import java.util.ArrayList;
import java.util.List;

/** Reads the next page for a client that follows the history. Database exceptions pass through. */
record TailRead(HistoryDatabase database, HistoryLine line) {
  HistoryTail.ReadResult read(HistoryTail.ReadRequest query) {
    long lastIndex = database.lastIndex(line);
    HistoryCursor from = query.cursor().orElse(cursorAfter(query.index().orElse(lastIndex)));
    if (!from.epoch().equals(line.epoch())) {
      return new HistoryTail.Gone(
          "the cursor belongs to another swarm, or predates --force-new-cluster: repeat the"
              + " request without it");
    }
    if (from.index() > lastIndex) {
      return new HistoryTail.Rows(
          List.of(), from, false); // the cursor is from a manager that is ahead
    }
    long firstIndex = from.index() + (from.position() == HistoryTail.WHOLE_ENTRY ? 1 : 0);
    List<HistoryRow> rows = new ArrayList<>();
    if (!query.caughtUp() && firstIndex <= lastIndex) {
      database
          .read(em -> HistorySelect.gapBefore(em, line, from))
          .filter(gap -> gap.lastOfGap() >= firstIndex)
          .ifPresent(rows::add);
    }
    List<HistoryRow> page =
        database.read(em -> HistorySelect.after(em, line, from, lastIndex, query.filter()));
    rows.addAll(page);
    // Asked last, since rows may be deleted during this read.
    long deleted = database.deletedThrough(line);
    if (deleted > 0 && firstIndex <= deleted) {
      return new HistoryTail.Gone(
          "the history up to entry "
              + deleted
              + " has been deleted: continue with since="
              + deleted);
    }
    return new HistoryTail.Rows(
        rows,
        page.size() < query.filter().limit()
            ? cursorAfter(lastIndex)
            : page.getLast().key().cursor(),
        true);
  }

  private HistoryCursor cursorAfter(long index) {
    return new HistoryCursor(line.epoch(), index, HistoryTail.WHOLE_ENTRY);
  }
}
