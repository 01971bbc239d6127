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
record HistoryCopy(HistoryDatabase local, HistoryDatabase shared, HistoryLine line) {
  static final int BATCH_ROWS = 1_000;

  private static final String GAP_REASON =
      "are missing: no manager that has them has copied them to this database";
  private static final String DELETE_GAP =
      "delete from history where swarm_id = ? and epoch = ? and epoch_nonce = ? and entry_index = ?";

  /** Copies one batch in one transaction. False if there was nothing to copy. */
  boolean copyBatch(Instant now) {
    // Read the gaps before the pruned index, or a gap pruned in between would go unnoticed.
    long lastIndex = local.lastIndex(line);
    List<EntryRange> localGaps =
        local.read(em -> HistorySelect.gaps(em, line)).stream().map(EntryRange::ofGap).toList();
    List<EntryRange> stored =
        new EntryRange(local.deletedThrough(line) + 1, lastIndex).without(localGaps);
    return shared.inTransaction(em -> extend(em, stored, lastIndex, now) || fillAGap(em, stored));
  }

  private boolean extend(EntityManager em, List<EntryRange> stored, long lastIndex, Instant now) {
    EntryRange missing = new EntryRange(ProgressEntity.lastIndex(em, line) + 1, lastIndex);
    if (missing.isEmpty()) {
      return false;
    }
    List<EntryRange> copied = copy(em, missing, stored).stream().toList();
    long last = copied.isEmpty() ? lastIndex : copied.getFirst().last();
    insertGaps(em, new EntryRange(missing.first(), last).without(copied), now);
    em.merge(new ProgressEntity(line, last, HistoryEntity.micros(now)));
    return true;
  }

  private boolean fillAGap(EntityManager em, List<EntryRange> stored) {
    for (HistoryRow gap : HistorySelect.gaps(em, line)) {
      EntryRange missing = EntryRange.ofGap(gap);
      if (firstStored(missing, stored).isPresent()) {
        em.createNativeQuery(DELETE_GAP)
            .setParameter(1, line.swarm().value())
            .setParameter(2, line.epoch().count())
            .setParameter(3, line.epoch().nonce())
            .setParameter(4, missing.first())
            .executeUpdate();
        insertGaps(em, missing.without(copy(em, missing, stored).stream().toList()), gap.at());
        return true;
      }
    }
    return false;
  }

  private static Optional<EntryRange> firstStored(EntryRange missing, List<EntryRange> stored) {
    return stored.stream().map(missing::intersect).filter(range -> !range.isEmpty()).findFirst();
  }

  /** Inserts the rows of a batch of whole entries, and returns their range. */
  private Optional<EntryRange> copy(EntityManager em, EntryRange missing, List<EntryRange> stored) {
    Optional<EntryRange> found = firstStored(missing, stored);
    if (found.isEmpty()) {
      return found;
    }
    EntryRange entries = found.get();
    List<HistoryRow> rows = new ArrayList<>(read(entries, BATCH_ROWS));
    if (rows.size() == BATCH_ROWS) {
      long lastEntry = rows.get(BATCH_ROWS - 1).key().index();
      rows.removeIf(row -> row.key().index() == lastEntry);
      rows.addAll(read(new EntryRange(lastEntry, lastEntry), Integer.MAX_VALUE));
      entries = new EntryRange(entries.first(), lastEntry);
    }
    if (local.deletedThrough(line) >= entries.first()) {
      return Optional.empty(); // pruned during the read; recorded as a gap for now
    }
    HistoryInsert.all(em, rows);
    return Optional.of(entries);
  }

  private List<HistoryRow> read(EntryRange entries, int limit) {
    return local.read(em -> HistorySelect.within(em, line, entries, limit));
  }

  private void insertGaps(EntityManager em, List<EntryRange> gaps, Instant at) {
    HistoryInsert.all(
        em,
        gaps.stream()
            .map(gap -> HistoryRow.gap(line, gap.first(), gap.last(), GAP_REASON, at))
            .toList());
  }
}
