package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.ServiceMode;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * The state of the slots in one run of a replicated job. Slots are numbered from 0.
 *
 * @param underWay slots with an active task that has not completed, or will be restarted
 * @param settled slots that completed, or failed with no attempts left
 */
record JobSlots(Set<Long> underWay, Set<Long> settled) {

  static JobSlots of(
      ClusterState state, Collection<Task> ofThisRun, RestartRule rule, long nowMillis) {
    JobSlots slots = new JobSlots(new TreeSet<>(), new TreeSet<>());
    SortedMap<Long, SlotView> views = SlotView.slotsOf(ofThisRun);
    views.values().forEach(slot -> slots.add(state, slot, rule, nowMillis));
    return slots;
  }

  private void add(ClusterState state, SlotView slot, RestartRule rule, long nowMillis) {
    if (slot.attempts().stream().anyMatch(DesiredState::isReached)) {
      settled.add(slot.number());
    } else if (!slot.wanted().isEmpty()) {
      underWay.add(slot.number());
    } else if (!rule.mayRestart(state, slot.newest(), slot.attempts(), nowMillis)) {
      settled.add(slot.number());
    }
  }

  /** Returns the slots to start now, lowest first, within the job's concurrency and total. */
  List<Long> next(ServiceMode.ReplicatedJob job) {
    long total = job.totalCompletionsOrDefault();
    long left = total - settled.size() - underWay.size();
    long room = job.maxConcurrentOrDefault() - underWay.size();
    return LongStream.range(0, total)
        .filter(slot -> !settled.contains(slot) && !underWay.contains(slot))
        .limit(Math.max(0, Math.min(Math.min(left, room), Replacement.MAX_AT_ONCE)))
        .boxed()
        .toList();
  }
}
