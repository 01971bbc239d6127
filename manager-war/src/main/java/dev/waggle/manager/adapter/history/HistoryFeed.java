package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRows;
import dev.waggle.manager.core.reading.history.HistoryTail;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.List;

/**
 * The listener that queues one swarm's applied Raft log entries for the history, in log order and
 * on the log's thread. It never blocks or throws.
 */
public final class HistoryFeed {
  private static final Logger LOG = System.getLogger(HistoryFeed.class.getName());

  private final HistoryLine line;
  private final ArrivalQueue queue;
  private final InstantSource clock;
  private volatile long lastIndex;

  HistoryFeed(HistoryLine line, ArrivalQueue queue, InstantSource clock) {
    this.line = line;
    this.queue = queue;
    this.clock = clock;
  }

  public void onApplied(Applied entry) {
    long index = entry.state().appliedIndex();
    lastIndex = index;
    try {
      queue.offer(
          new QueuedEntry(line, index, false, HistoryRows.of(line, entry, clock.instant())));
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "cannot record log entry " + index + " in the history", e);
    }
  }

  public void onRestored(ClusterState state) {
    lastIndex = state.appliedIndex();
    queue.offer(new QueuedEntry(line, state.appliedIndex(), true, List.of()));
  }

  HistoryLine line() {
    return line;
  }

  /** Returns the cursor after the last applied entry. May be called from any thread. */
  HistoryCursor end() {
    return new HistoryCursor(line.epoch(), lastIndex, HistoryTail.WHOLE_ENTRY);
  }
}
