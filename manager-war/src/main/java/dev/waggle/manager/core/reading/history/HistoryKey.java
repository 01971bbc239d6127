package dev.waggle.manager.core.reading.history;

import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.Epoch;

/**
 * The key of a history row. It is the same on all managers, and follows log order.
 *
 * @param index the entry's log index
 * @param position the change's position in the entry, from 0
 */
public record HistoryKey(ClusterId swarm, Epoch epoch, long index, int position) {
  static HistoryKey of(HistoryLine line, long index, int position) {
    return new HistoryKey(line.swarm(), line.epoch(), index, position);
  }

  /** Returns the cursor with which a client continues from this row. */
  public HistoryCursor cursor() {
    return new HistoryCursor(epoch, index, position);
  }
}
