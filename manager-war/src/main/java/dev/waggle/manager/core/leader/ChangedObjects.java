package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.Draft;
import java.util.ArrayList;
import java.util.List;

/** The objects that the next round must check: those changed since the last round, or all. */
final class ChangedObjects {
  // Above this many events, checking everything is as cheap as tracking them.
  private static final int MAX_EVENTS = 20_000;

  private final List<ClusterEvent> events = new ArrayList<>();
  private boolean checkAll;

  void add(List<ClusterEvent> more) {
    if (checkAll) {
      return;
    }
    events.addAll(more);
    if (events.size() > MAX_EVENTS) {
      addEverything();
    }
  }

  void addEverything() {
    checkAll = true;
    events.clear();
  }

  boolean isEverything() {
    return checkAll;
  }

  boolean isEmpty() {
    return !checkAll && events.isEmpty();
  }

  /** Marks the objects as dirty in the draft, and clears this set. */
  void markIn(Draft draft) {
    if (checkAll) {
      draft.requestFullCheck();
    }
    events.forEach(draft::markDirty);
    events.clear();
    checkAll = false;
  }
}
