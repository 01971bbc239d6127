package dev.waggle.manager.core.reading.history;

import dev.waggle.manager.core.state.decision.Verdict;
import java.util.Iterator;
import java.util.function.Function;

/**
 * Reads this node's history, for request threads. A call blocks for a few seconds at most. If the
 * history is unreadable, the call is refused with a one-line reason.
 */
public interface HistoryReader {
  Verdict<HistoryPage> page(HistoryQuery query);

  /**
   * Applies {@code reader} to the matching rows, newest first. Rows are fetched lazily, and the
   * query's limit is ignored.
   *
   * @param reader must be pure: it may run twice, and on another thread
   */
  <T> Verdict<T> backwards(HistoryQuery query, Function<Iterator<HistoryRow>, T> reader);

  /** Like {@link #backwards}, for all rows up to a log index, from this node's own database. */
  <T> Verdict<T> backwardsFrom(long index, Function<Iterator<HistoryRow>, T> reader);

  /** Returns how far back this node's own database goes. */
  Verdict<HistoryReach> reach();
}
