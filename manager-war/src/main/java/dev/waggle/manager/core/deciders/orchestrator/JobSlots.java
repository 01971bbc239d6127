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
 * @param active slots with an active task that has not completed, or will be restarted
 * @param finished slots that completed, or failed with no attempts left
 */
record JobSlots(Set<Long> active, Set<Long> finished) {

  static JobSlots of(
      ClusterState state, Collection<Task> ofThisRun, RestartRule rule, long nowMillis) {
    JobSlots slots = new JobSlots(new TreeSet<>(), new TreeSet<>());
    SortedMap<Long, SlotView> views = SlotView.slotsOf(ofThisRun);
    views.values().forEach(slot -> slots.add(state, slot, rule, nowMillis));
    return slots;
  }

  private void add(ClusterState state, SlotView slot, RestartRule rule, long nowMillis) {
    if (slot.attempts().stream().anyMatch(DesiredState::isJobDone)) {
      finished.add(slot.number());
    } else if (!slot.wanted().isEmpty()) {
      active.add(slot.number());
    } else if (!rule.mayRestart(state, slot.newest(), slot.attempts(), nowMillis)) {
      finished.add(slot.number());
    }
  }

  /** Returns the slots to start now, lowest first, within the job's concurrency and total. */
  List<Long> slotsToStart(ServiceMode.ReplicatedJob job) {
    long total = job.totalCompletionsOrDefault();
    long remaining = total - finished.size() - active.size();
    long capacity = job.maxConcurrentOrDefault() - active.size();
    return LongStream.range(0, total)
        .filter(slot -> !finished.contains(slot) && !active.contains(slot))
        .limit(Math.clamp(Math.min(remaining, capacity), 0, Replacement.MAX_PER_ROUND))
        .boxed()
        .toList();
  }
}
