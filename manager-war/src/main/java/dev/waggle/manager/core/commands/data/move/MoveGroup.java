package dev.waggle.manager.core.commands.data.move;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The pinned data of a node that must move together.
 *
 * @param followers the slots whose tasks go where the data goes
 */
public record MoveGroup(List<LocalData> data, List<Slot> followers) {
  private static final Pattern NUMBER = Pattern.compile("[1-9]\\d{0,5}");

  record Slot(Service service, long number, List<LocalData> pinned) {}

  /**
   * @param named the pinned data to begin with
   */
  static MoveGroup of(ClusterState state, Node node, List<LocalData> named) {
    List<Slot> slots = slots(state, node);
    Map<String, LocalData> remaining = new TreeMap<>();
    Labels.pins(node.spec()).forEach(key -> remaining.put(key, NodePins.data(node, key)));
    // A pin that an operator has set does not know its path.
    Stream.concat(named.stream(), slots.stream().flatMap(slot -> slot.pinned.stream()))
        .filter(data -> data.path().isPresent())
        .forEach(data -> remaining.replace(data.key(), data));

    List<LocalData> data = new ArrayList<>();
    List<Slot> followers = new ArrayList<>();
    Deque<String> queue = new ArrayDeque<>(named.stream().map(LocalData::key).toList());
    while (!queue.isEmpty()) {
      LocalData next = remaining.remove(queue.remove());
      if (next == null) {
        continue;
      }
      data.add(next);
      remaining.values().stream()
          .filter(other -> belongTogether(next, other))
          .forEach(other -> queue.add(other.key()));
      for (Iterator<Slot> unvisited = slots.iterator(); unvisited.hasNext(); ) {
        Slot slot = unvisited.next();
        if (slot.pinned.stream().anyMatch(pinned -> pinned.key().equals(next.key()))) {
          unvisited.remove();
          followers.add(slot);
          slot.pinned.forEach(pinned -> queue.add(pinned.key()));
        }
      }
    }
    return new MoveGroup(data, followers);
  }

  /** Includes slots that were scaled away, and what tasks of an older spec still mount. */
  private static List<Slot> slots(ClusterState state, Node node) {
    VolumePins pins = VolumePins.of(state);
    List<String> keys = Labels.pins(node.spec());
    List<Slot> slots = new ArrayList<>();
    for (Service service : state.services()) {
      boolean isTemplated =
          !DataClaims.mounted(service.spec(), 1).equals(DataClaims.mounted(service.spec(), 2));
      Stream<Long> inNames =
          keys.stream()
              .filter(key -> isTemplated || key.startsWith(service.name()))
              .flatMap(key -> NUMBER.matcher(key).results())
              .map(found -> Long.valueOf(found.group()));
      Stream.concat(DataClaims.slots(service.spec()), inNames)
          .distinct()
          .forEach(
              number -> slots.add(new Slot(service, number, pins.pinnedData(service, number))));
    }
    Stream.concat(state.tasksOn(node.id()).stream(), state.unassignedTasks().stream())
        .filter(task -> DesiredState.isWanted(task) && !task.state().isTerminal())
        .forEach(task ->
            new TaskData(state, task)
                .service()
                .ifPresent(
                    service -> slots.add(new Slot(service, task.slot(), pins.pinnedData(task)))));
    slots.removeIf(slot -> slot.pinned.isEmpty());
    return slots;
  }

  /** Whether one lies within the other, or both are anonymous volumes of one slot. */
  private static boolean belongTogether(LocalData one, LocalData other) {
    return LocalData.overlap(one.location(), other.location())
        || (other.key().startsWith(one.key().substring(0, one.key().lastIndexOf('.') + 1))
            && AnonymousVolumes.serviceOf(one.key()).isPresent());
  }

  /** The services of the followers, each once. */
  List<Service> services() {
    Map<String, Service> byName = new TreeMap<>();
    followers.forEach(slot -> byName.putIfAbsent(slot.service.name(), slot.service));
    return List.copyOf(byName.values());
  }

  /** Whether the task is of a slot that follows the data. */
  boolean isFollowedBy(Task task) {
    return followers.stream()
        .anyMatch(slot ->
            slot.number == task.slot() && task.serviceId().equals(Optional.of(slot.service.id())));
  }
}
