package dev.waggle.manager.adapter.gate.events;

import dev.waggle.manager.adapter.gate.access.SharedPool;
import dev.waggle.manager.core.reading.history.HistoryTail;

/**
 * The sources of Docker's event stream and of the history stream.
 *
 * @param permits limits the clients that follow the history
 */
public record EventSources(EventJournal journal, HistoryTail history, SharedPool permits) {
  static final int MAX_FOLLOWERS = 100;

  public EventSources(EventJournal journal, HistoryTail history) {
    this(journal, history, new SharedPool(MAX_FOLLOWERS));
  }
}
