package dev.waggle.manager.adapter.gate.events;

import dev.waggle.manager.core.history.HistoryTail;
import java.util.concurrent.Semaphore;

/**
 * What the two streams of events read.
 *
 * @param places one for each client that follows the history
 */
public record EventSources(EventJournal journal, HistoryTail history, Semaphore places) {
  static final int PLACES = 100;

  public EventSources(EventJournal journal, HistoryTail history) {
    this(journal, history, new Semaphore(PLACES));
  }
}
