package dev.waggle.manager.core.state.slot;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The slots or nodes that a round must check: those of changed tasks or changed services. */
public final class DirtySlots {
  private DirtySlots() {}

  /** Returns each dirty {@link TaskSlot} with all of its tasks, possibly none. */
  public static SortedMap<TaskSlot, List<Task>> of(Draft draft, Service service) {
    ClusterState state = draft.state();
    if (draft.allSlotsDirty(service.id())) {
      return TaskSlot.group(service, state.tasksOf(service.id()));
    }
    SortedMap<TaskSlot, List<Task>> taskSlots = new TreeMap<>();
    for (Task task : draft.dirtyTasks(service.id())) {
      taskSlots.computeIfAbsent(
          TaskSlot.of(service, task), taskSlot -> taskSlot.tasks(state, service.id()));
    }
    return taskSlots;
  }

  /** Returns the tasks in dirty slots. For a removed service, returns its dirty tasks. */
  public static List<Task> tasks(Draft draft, ServiceId id) {
    return draft.inDirtySlots(id, () -> read(draft, id));
  }

  /** Returns the dirty slots that have several tasks, or an ended one. */
  public static SortedMap<TaskSlot, List<Task>> withHistory(Draft draft, Service service) {
    List<Task> tasks = tasks(draft, service.id());
    Set<TaskSlot> seen = new HashSet<>();
    Set<TaskSlot> found = new HashSet<>();
    for (Task task : tasks) {
      TaskSlot taskSlot = TaskSlot.of(service, task);
      if (!seen.add(taskSlot) || task.state().isTerminal()) {
        found.add(taskSlot);
      }
    }
    return TaskSlot.group(
        service,
        tasks.stream().filter(task -> found.contains(TaskSlot.of(service, task))).toList());
  }

  private static List<Task> read(Draft draft, ServiceId id) {
    ClusterState state = draft.state();
    if (draft.allSlotsDirty(id)) {
      return state.tasksOf(id);
    }
    return state
        .services()
        .get(id)
        .map(service -> of(draft, service).values().stream().flatMap(List::stream))
        .orElseGet(() ->
            draft.dirtyTasks(id).stream()
                .map(Task::id)
                .distinct()
                .flatMap(task -> state.tasks().get(task).stream()))
        .sorted(Comparator.comparing(Task::id))
        .toList();
  }
}
