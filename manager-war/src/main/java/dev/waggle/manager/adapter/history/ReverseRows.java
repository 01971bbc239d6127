package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.EntryRange;
import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryKey;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.HistoryTail;
import dev.waggle.protocol.Epoch;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Iterates lazily over a swarm's history rows, newest first. It reads ranges of Raft log entries,
 * each in ascending key order, because H2 sorts the whole table for {@code order by … desc}.
 * Database exceptions pass through. Confined to one thread.
 */
final class ReverseRows implements Iterator<HistoryRow> {
  private static final int INITIAL_RANGE = 128;

  /** A range with this many rows is split, to bound the memory. */
  private static final int MAX_ROWS = 4_000;

  private final HistoryDatabase database;
  private final HistoryQuery query;
  private final boolean unpruned;
  private final Deque<HistoryLine> lines = new ArrayDeque<>();
  private final Deque<HistoryRow> fetched = new ArrayDeque<>();
  private Optional<HistoryLine> line = Optional.empty();
  private EntryRange unread = new EntryRange(1, 0);
  private long rangeSize = INITIAL_RANGE;

  ReverseRows(HistoryDatabase database, String swarm, HistoryQuery query) {
    this(database, swarm, query, false);
  }

  /**
   * @param unpruned whether to stop where pruning has left only some of the rows
   */
  private ReverseRows(
      HistoryDatabase database, String swarm, HistoryQuery query, boolean unpruned) {
    this.unpruned = unpruned;
    this.database = database;
    this.query = query;
    linesOf(database, swarm).stream()
        .filter(one ->
            query.before().map(cursor -> compare(one.epoch(), cursor.epoch()) <= 0).orElse(true))
        .forEach(lines::addFirst);
  }

  /** Iterates from this log index backwards, and on into the swarm's earlier Raft logs. */
  static ReverseRows from(HistoryDatabase database, HistoryLine line, long index) {
    String swarm = line.swarm().value();
    HistoryCursor after = new HistoryCursor(line.epoch(), index, HistoryTail.WHOLE_ENTRY);
    return new ReverseRows(database, swarm, HistoryQuery.allBefore(swarm, after), true);
  }

  /** Returns the time since which this swarm's history is unpruned. */
  static Optional<Instant> completeSince(HistoryDatabase database, HistoryLine line) {
    return linesOf(database, line.swarm().value()).stream()
        .flatMap(one -> oldest(database, one, true).stream())
        .findFirst()
        .map(HistoryRow::at);
  }

  /** Returns the swarm's Raft logs (lines), oldest first. A recreated swarm starts a new one. */
  private static List<HistoryLine> linesOf(HistoryDatabase database, String swarm) {
    return database.lines().stream()
        .filter(line -> line.swarm().value().equals(swarm))
        .sorted(Comparator.comparing(HistoryLine::epoch, ReverseRows::compare))
        .toList();
  }

  private static Optional<HistoryRow> oldest(
      HistoryDatabase database, HistoryLine line, boolean unpruned) {
    long first = unpruned ? database.deletedThrough(line) + 1 : 0;
    return database
        .read(em -> HistorySelect.within(em, line, new EntryRange(first, Long.MAX_VALUE), 1))
        .stream()
        .findFirst();
  }

  private static int compare(Epoch one, Epoch other) {
    return Comparator.comparingLong(Epoch::count).thenComparing(Epoch::nonce).compare(one, other);
  }

  @Override
  public boolean hasNext() {
    while (fetched.isEmpty() && !(unread.isEmpty() && lines.isEmpty())) {
      if (unread.isEmpty()) {
        begin(lines.removeFirst());
      } else {
        fetch(line.orElseThrow());
      }
    }
    return !fetched.isEmpty();
  }

  @Override
  public HistoryRow next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return fetched.removeLast();
  }

  private void begin(HistoryLine next) {
    long lastStored = database.lastIndex(next);
    long last = cursor(next).map(cursor -> Math.min(cursor.index(), lastStored)).orElse(lastStored);
    line = Optional.of(next);
    unread =
        new EntryRange(
            oldest(database, next, unpruned).map(row -> row.key().index()).orElse(last + 1), last);
  }

  private Optional<HistoryCursor> cursor(HistoryLine log) {
    return query.before().filter(cursor -> cursor.epoch().equals(log.epoch()));
  }

  private void fetch(HistoryLine log) {
    EntryRange range =
        new EntryRange(Math.max(unread.first(), unread.last() - rangeSize + 1), unread.last());
    int limit = rangeSize == 1 ? Integer.MAX_VALUE : MAX_ROWS;
    List<HistoryRow> rows = database.read(em -> HistorySelect.within(em, log, range, query, limit));
    if (rows.size() == limit) {
      rangeSize = Math.max(1, rangeSize / 8);
      return;
    }
    rangeSize *= rows.size() < MAX_ROWS / 4 && rangeSize < range.first() ? 2 : 1;
    unread = new EntryRange(unread.first(), range.first() - 1);
    rows.stream()
        .filter(row -> cursor(log).map(cursor -> isBefore(row.key(), cursor)).orElse(true))
        .forEach(fetched::addLast);
  }

  private static boolean isBefore(HistoryKey row, HistoryCursor cursor) {
    return row.index() < cursor.index() || row.position() < cursor.position();
  }
}
