package dev.waggle.manager.adapter.gate.events;

import dev.waggle.manager.adapter.gate.access.SharedPool;
import dev.waggle.manager.core.reading.history.HistoryTail;

/**
 * What the two streams of events read.
 *
 * @param places one for each client that follows the history
 */
public record EventSources(EventJournal journal, HistoryTail history, SharedPool places) {
  static final int PLACES = 100;

  public EventSources(EventJournal journal, HistoryTail history) {
    this(journal, history, new SharedPool(PLACES));
  }
}
