package dev.waggle.manager.core.reading.history;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The history of this node's current swarm, read forwards. Thread-safe. */
@FunctionalInterface
public interface HistoryTail {
  /** The cursor position after all rows of a log entry. */
  int WHOLE_ENTRY = Integer.MAX_VALUE;

  /**
   * A read request. With neither {@code cursor} nor {@code index}, it selects rows from now on.
   *
   * @param cursor selects the rows after this position
   * @param index without a cursor, selects the rows after this log entry
   * @param filter only its type, id, name, service, node and limit apply; gap rows always match
   * @param caughtUp the value from the previous read's result; false for the first read
   */
  record ReadRequest(
      Optional<HistoryCursor> cursor, OptionalLong index, HistoryQuery filter, boolean caughtUp) {}

  /** The result of a read. */
  sealed interface ReadResult {}

  /**
   * Rows, oldest first and maybe none, and the cursor of the next read.
   *
   * @param caughtUp whether the history had caught up to {@code next}, so that this cursor cannot
   *     lie in a gap that was not reported to the client
   */
  record Rows(List<HistoryRow> rows, HistoryCursor next, boolean caughtUp) implements ReadResult {
    public Rows {
      rows = List.copyOf(rows);
    }
  }

  /** The rows after the requested position are no longer stored. */
  record Gone(String why) implements ReadResult {}

  /** The history cannot be read now. */
  record Unreadable(String why) implements ReadResult {}

  /**
   * Starts a read without blocking. The caller must limit the number of concurrent reads.
   *
   * @param answer called once, on any thread
   */
  void read(ReadRequest request, Consumer<ReadResult> answer);
}
