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
public final class DirtyPlaces {
  private DirtyPlaces() {}

  /** Returns each dirty {@link Place} with all of its tasks, possibly none. */
  public static SortedMap<Place, List<Task>> of(Draft draft, Service service) {
    ClusterState state = draft.state();
    if (draft.allSlotsDirty(service.id())) {
      return Place.group(service, state.tasksOf(service.id()));
    }
    SortedMap<Place, List<Task>> places = new TreeMap<>();
    for (Task task : draft.dirtyTasks(service.id())) {
      places.computeIfAbsent(Place.of(service, task), place -> place.tasks(state, service.id()));
    }
    return places;
  }

  /** Returns the tasks in dirty places. For a removed service, returns its dirty tasks. */
  public static List<Task> tasks(Draft draft, ServiceId id) {
    return draft.inDirtySlots(id, () -> read(draft, id));
  }

  /** Returns the dirty places that have several tasks, or an ended one. */
  public static SortedMap<Place, List<Task>> withHistory(Draft draft, Service service) {
    List<Task> tasks = tasks(draft, service.id());
    Set<Place> seen = new HashSet<>();
    Set<Place> found = new HashSet<>();
    for (Task task : tasks) {
      Place place = Place.of(service, task);
      if (!seen.add(place) || task.state().isTerminal()) {
        found.add(place);
      }
    }
    return Place.group(
        service, tasks.stream().filter(task -> found.contains(Place.of(service, task))).toList());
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
        .orElseGet(
            () ->
                draft.dirtyTasks(id).stream()
                    .map(Task::id)
                    .distinct()
                    .flatMap(task -> state.tasks().get(task).stream()))
        .sorted(Comparator.comparing(Task::id))
        .toList();
  }
}
