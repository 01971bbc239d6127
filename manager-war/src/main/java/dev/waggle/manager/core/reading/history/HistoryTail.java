package dev.waggle.manager.core.reading.history;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The history of this node's present swarm, read forwards. Thread-safe. */
@FunctionalInterface
public interface HistoryTail {
  /** The position behind all rows of an entry. */
  int WHOLE_ENTRY = Integer.MAX_VALUE;

  /**
   * Which rows are wanted. With neither {@code cursor} nor {@code index}: those from now on.
   *
   * @param cursor those after this place
   * @param index without a cursor, those after this entry
   * @param filter its type, id, name, service, node and limit count; a gap passes any filter
   * @param reached as the last read said; false for the first
   */
  record Wanted(
      Optional<HistoryCursor> cursor, OptionalLong index, HistoryQuery filter, boolean reached) {}

  /** What a read found. */
  sealed interface Found {}

  /**
   * Rows, oldest first and maybe none, and the cursor of the next read.
   *
   * @param reached whether the history had come as far as that cursor, so that it lies in no gap
   *     that the client has not heard of
   */
  record Rows(List<HistoryRow> rows, HistoryCursor next, boolean reached) implements Found {
    public Rows {
      rows = List.copyOf(rows);
    }
  }

  /** Rows after that place are not kept. */
  record Gone(String why) implements Found {}

  /** The history cannot be read now. */
  record Unreadable(String why) implements Found {}

  /**
   * Does not block. The caller bounds how many reads are under way.
   *
   * @param answer told once, on any thread
   */
  void read(Wanted wanted, Consumer<Found> answer);
}
