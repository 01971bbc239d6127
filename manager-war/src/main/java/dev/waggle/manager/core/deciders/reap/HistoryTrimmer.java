package dev.waggle.manager.core.deciders.reap;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Task;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Deletes finished tasks when the heap is nearly full, as a history limit of 1 would. They
 * accumulate without any request, so refusing requests cannot bound them.
 */
public final class HistoryTrimmer implements Decider {
  /** Limits the deletions in one round, because the round itself needs heap. */
  static final int BATCH = 1_000;

  private final long threshold;

  /** Trims above 90 % of the object limit, so that finished tasks never block a request. */
  public HistoryTrimmer(long maxObjects) {
    this.threshold = maxObjects - maxObjects / 10;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    if (!isOverThreshold(draft.state())) {
      return;
    }
    ClusterState state = draft.state();
    boolean fullScan = needsFullScan(draft);
    Collection<ServiceId> services =
        fullScan ? state.services().keys().toList() : draft.dirtyServices();
    services.stream()
        .flatMap(id -> state.services().get(id).stream())
        .map(service ->
            fullScan ? TaskSlot.group(state, service.id()) : DirtySlots.withHistory(draft, service))
        .flatMap(taskSlots -> taskSlots.values().stream())
        .filter(slot -> slot.size() > 1)
        .flatMap(slot -> deletable(state, slot, context.clusterMillis()))
        .limit(BATCH)
        .takeWhile(_ -> isOverThreshold(draft.state()))
        .forEachOrdered(draft::remove);
  }

  /**
   * Returns the slot's deletable tasks. Keeps the last that ran with local data: it records where
   * the data is, and deleting it would delete its anonymous volumes.
   */
  private static Stream<Task> deletable(ClusterState state, List<Task> slot, long nowMillis) {
    List<Task> surplus = TaskReaper.surplus(state, slot, 1, nowMillis);
    Optional<Task> lastWithData =
        surplus.stream()
            .filter(task -> new TaskData(state, task).hasRunWithData())
            .max(Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()));
    return surplus.stream().filter(task -> !lastWithData.equals(Optional.of(task)));
  }

  private boolean isOverThreshold(ClusterState state) {
    return state.objectCount() + state.attachmentCount() > threshold;
  }

  /**
   * Whether to scan all tasks, which is too slow for every round. Trimming the changed slots is
   * enough, unless the swarm has grown or the last batch was full.
   */
  private static boolean needsFullScan(Draft draft) {
    return draft.state().desiredObjects() > draft.base().desiredObjects()
        || draft.state().nodes().size() > draft.base().nodes().size()
        || draft.events().stream().filter(event -> event.after().isEmpty()).count() >= BATCH;
  }
}
