package dev.waggle.manager.core.reading.history;

import dev.waggle.manager.core.state.decision.Verdict;
import java.util.Iterator;
import java.util.function.Function;

/**
 * What this node has written down, for request threads; blocks some seconds at most. Each call is
 * refused when the history cannot be read, with one line that says why.
 */
public interface HistoryReader {
  /** The rows asked for. */
  Verdict<HistoryPage> page(HistoryQuery query);

  /**
   * What a reader makes of the rows asked for, newest first. Rows are fetched as it takes them, and
   * the query's limit does not count.
   *
   * @param reader pure: it may be run twice, and on another thread
   */
  <T> Verdict<T> backwards(HistoryQuery query, Function<Iterator<HistoryRow>, T> reader);

  /** The same of all rows up to an entry of the present log, from this node's own database. */
  <T> Verdict<T> backwardsFrom(long index, Function<Iterator<HistoryRow>, T> reader);

  /** How far this node's own database reaches. */
  Verdict<HistoryReach> reach();
}
