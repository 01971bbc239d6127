package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.Draft;
import java.util.ArrayList;
import java.util.List;

/**
 * The objects at which the next round has to look: those that changed since the last one, or all.
 */
final class ChangedObjects {
  // Beyond this a check of everything costs no more than remembering.
  private static final int REMEMBERED = 20_000;

  private final List<ClusterEvent> events = new ArrayList<>();
  private boolean everything;

  void add(List<ClusterEvent> more) {
    if (everything) {
      return;
    }
    events.addAll(more);
    if (events.size() > REMEMBERED) {
      addEverything();
    }
  }

  void addEverything() {
    everything = true;
    events.clear();
  }

  boolean isEmpty() {
    return !everything && events.isEmpty();
  }

  /** Marks them in the draft, and forgets them. */
  void markIn(Draft draft) {
    if (everything) {
      draft.markEverything();
    }
    events.forEach(draft::markDirty);
    events.clear();
    everything = false;
  }
}
