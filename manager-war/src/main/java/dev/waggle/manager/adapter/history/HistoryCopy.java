package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.EntryRange;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRow;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Copies the history of one Raft log from this manager to the shared database. Progress is kept
 * only in the shared database, as its gaps and its last index. So any manager can continue at any
 * time, even after the database was restored from a backup. Database exceptions pass through.
 */
record HistoryCopy(HistoryDatabase own, HistoryDatabase shared, HistoryLine line) {
  static final int BATCH_ROWS = 1_000;

  private static final String WHY =
      "are missing: no manager that has them has copied them to this database";
  private static final String DELETE_GAP =
      "delete from history where swarm_id = ? and epoch = ? and epoch_nonce = ? and entry_index = ?";

  /** Copies one batch in one transaction. False if there was nothing to copy. */
  boolean step(Instant now) {
    // Read the gaps before the pruned index, or a gap pruned in between would go unnoticed.
    long through = own.through(line);
    List<EntryRange> holes =
        own.ask(em -> HistorySelect.gaps(em, line)).stream().map(EntryRange::ofGap).toList();
    List<EntryRange> held = new EntryRange(own.deletedThrough(line) + 1, through).without(holes);
    return shared.inTransaction(em -> extend(em, held, through, now) || fillAGap(em, held));
  }

  private boolean extend(EntityManager em, List<EntryRange> held, long through, Instant now) {
    EntryRange lacking = new EntryRange(ProgressEntity.through(em, line) + 1, through);
    if (lacking.isEmpty()) {
      return false;
    }
    List<EntryRange> copied = copy(em, lacking, held).stream().toList();
    long last = copied.isEmpty() ? through : copied.get(0).last();
    noteGaps(em, new EntryRange(lacking.first(), last).without(copied), now);
    em.merge(new ProgressEntity(line, last, HistoryEntity.micros(now)));
    return true;
  }

  private boolean fillAGap(EntityManager em, List<EntryRange> held) {
    for (HistoryRow gap : HistorySelect.gaps(em, line)) {
      EntryRange lacking = EntryRange.ofGap(gap);
      if (firstHeld(lacking, held).isPresent()) {
        em.createNativeQuery(DELETE_GAP)
            .setParameter(1, line.swarm().value())
            .setParameter(2, line.epoch().count())
            .setParameter(3, line.epoch().nonce())
            .setParameter(4, lacking.first())
            .executeUpdate();
        noteGaps(em, lacking.without(copy(em, lacking, held).stream().toList()), gap.at());
        return true;
      }
    }
    return false;
  }

  private static Optional<EntryRange> firstHeld(EntryRange lacking, List<EntryRange> held) {
    return held.stream().map(lacking::within).filter(range -> !range.isEmpty()).findFirst();
  }

  /** Inserts the rows of a batch of whole entries, and returns their range. */
  private Optional<EntryRange> copy(EntityManager em, EntryRange lacking, List<EntryRange> held) {
    Optional<EntryRange> found = firstHeld(lacking, held);
    if (found.isEmpty()) {
      return found;
    }
    EntryRange entries = found.get();
    List<HistoryRow> rows = new ArrayList<>(read(entries, BATCH_ROWS));
    if (rows.size() == BATCH_ROWS) {
      long cut = rows.get(BATCH_ROWS - 1).key().index();
      rows.removeIf(row -> row.key().index() == cut);
      rows.addAll(read(new EntryRange(cut, cut), Integer.MAX_VALUE));
      entries = new EntryRange(entries.first(), cut);
    }
    if (own.deletedThrough(line) >= entries.first()) {
      return Optional.empty(); // pruned during the read; recorded as a gap for now
    }
    HistoryInsert.all(em, rows);
    return Optional.of(entries);
  }

  private List<HistoryRow> read(EntryRange entries, int limit) {
    return own.ask(em -> HistorySelect.within(em, line, entries, limit));
  }

  private void noteGaps(EntityManager em, List<EntryRange> gaps, Instant at) {
    HistoryInsert.all(
        em,
        gaps.stream().map(gap -> HistoryRow.gap(line, gap.first(), gap.last(), WHY, at)).toList());
  }
}
