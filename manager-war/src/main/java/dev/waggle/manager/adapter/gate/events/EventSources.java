package dev.waggle.manager.adapter.gate.events;

import dev.waggle.manager.adapter.gate.access.SharedPool;
import dev.waggle.manager.core.reading.history.HistoryTail;

/**
 * The sources of Docker's event stream and of the history stream.
 *
 * @param places limits the clients that follow the history
 */
public record EventSources(EventJournal journal, HistoryTail history, SharedPool places) {
  static final int PLACES = 100;

  public EventSources(EventJournal journal, HistoryTail history) {
    this(journal, history, new SharedPool(PLACES));
  }
}
