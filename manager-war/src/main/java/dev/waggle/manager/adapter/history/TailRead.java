package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.HistoryTail;
import java.util.ArrayList;
import java.util.List;

/** Reads the next page for a client that follows the history. Database exceptions pass through. */
record TailRead(HistoryDatabase database, HistoryLine line) {
  HistoryTail.Found of(HistoryTail.Wanted wanted) {
    long through = database.through(line);
    HistoryCursor from = wanted.cursor().orElse(behind(wanted.index().orElse(through)));
    if (!from.epoch().equals(line.epoch())) {
      return new HistoryTail.Gone(
          "the cursor belongs to another swarm, or predates --force-new-cluster: repeat the"
              + " request without it");
    }
    if (from.index() > through) {
      return new HistoryTail.Rows(
          List.of(), from, false); // the cursor is from a manager that is ahead
    }
    long firstWanted = from.index() + (from.position() == HistoryTail.WHOLE_ENTRY ? 1 : 0);
    List<HistoryRow> rows = new ArrayList<>();
    if (!wanted.reached() && firstWanted <= through) {
      database
          .ask(em -> HistorySelect.gapBefore(em, line, from))
          .filter(gap -> gap.lastOfGap() >= firstWanted)
          .ifPresent(rows::add);
    }
    List<HistoryRow> page =
        database.ask(em -> HistorySelect.after(em, line, from, through, wanted.filter()));
    rows.addAll(page);
    // Asked last, since rows may be deleted during this read.
    long deleted = database.deletedThrough(line);
    if (deleted > 0 && firstWanted <= deleted) {
      return new HistoryTail.Gone(
          "the history up to entry "
              + deleted
              + " has been deleted: continue with since="
              + deleted);
    }
    return new HistoryTail.Rows(
        rows,
        page.size() < wanted.filter().limit()
            ? behind(through)
            : page.get(page.size() - 1).key().cursor(),
        true);
  }

  private HistoryCursor behind(long index) {
    return new HistoryCursor(line.epoch(), index, HistoryTail.WHOLE_ENTRY);
  }
}
