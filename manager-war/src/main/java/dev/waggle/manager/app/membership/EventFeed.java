package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.gate.events.EventJournal;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;

/**
 * Tells the journal what one open log applies. What the log reads from its own disk is no news, nor
 * is what happened before this manager got its seat. No clock is asked for that.
 */
final class EventFeed {
  private final EventJournal journal;
  private final NodeId self;
  private final String raftId;
  private volatile boolean open;

  EventFeed(EventJournal journal, NodeId self, String raftId) {
    this.journal = journal;
    this.self = self;
    this.raftId = raftId;
  }

  /** The log has applied what its disk holds. */
  void logIsOpen() {
    open = true;
  }

  void applied(Applied entry) {
    journal.applied(entry, isCaughtUp(entry.state()));
  }

  void restored(ClusterState state) {
    journal.restored(state, isCaughtUp(state));
  }

  private boolean isCaughtUp(ClusterState state) {
    return open
        && state
            .nodes()
            .get(self)
            .flatMap(node -> node.bookkeeping().raftId())
            .filter(raftId::equals)
            .isPresent();
  }
}
