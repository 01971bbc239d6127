package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.gate.events.EventJournal;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;

/**
 * Feeds applied entries to the event journal. Entries replayed from disk, or written before this
 * manager was admitted, are not published as new events. This does not rely on any clock.
 */
final class EventFeed {
  private final EventJournal journal;
  private final NodeId self;
  private final String raftId;
  private volatile boolean replayDone;

  EventFeed(EventJournal journal, NodeId self, String raftId) {
    this.journal = journal;
    this.self = self;
    this.raftId = raftId;
  }

  void onReplayDone() {
    replayDone = true;
  }

  void applied(Applied entry) {
    journal.onApplied(entry, isCaughtUp(entry.state()));
  }

  void restored(ClusterState state) {
    journal.onRestored(state, isCaughtUp(state));
  }

  private boolean isCaughtUp(ClusterState state) {
    return replayDone
        && state
            .nodes()
            .get(self)
            .flatMap(node -> node.bookkeeping().raftId())
            .filter(raftId::equals)
            .isPresent();
  }
}
