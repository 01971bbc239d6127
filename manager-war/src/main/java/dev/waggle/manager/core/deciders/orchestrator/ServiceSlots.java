package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ServiceTasks;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The slots of a replicated service. A <em>present</em> slot counts as a replica; a <em>dead</em>
 * one has only old tasks. A slot whose task ended and may not restart stays present until the spec
 * changes. A slot that was scaled away is dead, whatever the restart policy.
 *
 * @param ended the present slots without an active task, each with its newest task
 */
record ServiceSlots(ClusterState state, ServiceId service, Map<Long, Task> ended) {
  /** Reads only the slots that have no active task. */
  static ServiceSlots of(ClusterState state, Service service, RestartRule rule, long nowMillis) {
    Map<Long, Task> ended = new HashMap<>();
    for (long number : state.slotsOf(service.id()).vacantSlots()) {
      SlotView slot = new SlotView(number, state.tasksIn(service.id(), number));
      if (staysEnded(state, service, slot, rule, nowMillis)) {
        ended.put(number, slot.newest());
      }
    }
    return new ServiceSlots(state, service.id(), ended);
  }

  /** How many slots are present. */
  int count() {
    return state.slotsOf(service).occupiedSlots() + ended.size();
  }

  /** Returns each present slot's current tasks, at least one. Reads all tasks of the service. */
  SortedMap<Long, List<Task>> present() {
    SortedMap<Long, List<Task>> present = new TreeMap<>();
    SlotView.slotsOf(state.tasksOf(service).stream().filter(DesiredState::isWanted).toList())
        .forEach((number, slot) -> present.put(number, slot.attempts()));
    ended.forEach((number, newest) -> present.put(number, List.of(newest)));
    return present;
  }

  /** The slots that have a history and are not present. */
  Stream<Long> dead() {
    return state.slotsOf(service).vacantSlots().stream().filter(slot -> !ended.containsKey(slot));
  }

  /** The lowest numbers that no present slot has. */
  SortedSet<Long> freeNumbers(long count) {
    ServiceTasks slots = state.slotsOf(service);
    return LongStream.iterate(slots.isDense() ? slots.occupiedSlots() + 1 : 1, slot -> slot + 1)
        .filter(slot -> !slots.isOccupied(slot) && !ended.containsKey(slot))
        .limit(count)
        .boxed()
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns the tasks to remove with a present slot. The newest is among them even if it has failed
   * beside an older one, or it would keep the slot present.
   */
  List<Task> currentTasks(long slot) {
    List<Task> all = tasksIn(slot);
    Task newest = ended.getOrDefault(slot, all.getLast());
    return all.stream().filter(task -> DesiredState.isWanted(task) || task.equals(newest)).toList();
  }

  /** All tasks of the slot, its history included, oldest first. */
  List<Task> tasksIn(long slot) {
    return SlotView.oldestFirst(state.tasksIn(service, slot));
  }

  private static boolean staysEnded(
      ClusterState state, Service service, SlotView slot, RestartRule rule, long nowMillis) {
    return slot.newest().desiredState() != TaskState.REMOVE
        && !NodeSlot.needsRollbackTask(service, slot.newest())
        && !rule.mayRestart(state, slot.newest(), slot.attempts(), nowMillis);
  }
}
