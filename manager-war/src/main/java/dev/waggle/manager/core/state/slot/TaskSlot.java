package dev.waggle.manager.core.state.slot;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The position of one replica, shared by its successive tasks: a numbered slot, or a node for a
 * global service.
 *
 * @param slot 0 for a node; the slots of a job are numbered from 0, all others from 1
 * @param node the node of a global service's task, empty for a slot
 */
public record TaskSlot(long slot, Optional<NodeId> node) implements Comparable<TaskSlot> {
  private static final Comparator<TaskSlot> ORDER =
      Comparator.comparingLong((TaskSlot taskSlot) -> taskSlot.slot)
          .thenComparing(taskSlot -> taskSlot.node().map(NodeId::value).orElse(""));

  public static TaskSlot inSlot(long number) {
    return new TaskSlot(number, Optional.empty());
  }

  public static TaskSlot onNode(NodeId node) {
    return new TaskSlot(0, Optional.of(node));
  }

  /** Whether the service is a global service or a global job. */
  public static boolean isGlobal(Service service) {
    return service.spec().modeOrDefault().runsOnEachNode();
  }

  public static TaskSlot of(Service service, Task task) {
    return isGlobal(service) ? new TaskSlot(0, task.nodeId()) : inSlot(task.slot());
  }

  /** The tasks of one service by slot. */
  public static SortedMap<TaskSlot, List<Task>> group(Service service, Collection<Task> tasks) {
    SortedMap<TaskSlot, List<Task>> taskSlots = new TreeMap<>();
    for (Task task : tasks) {
      taskSlots.computeIfAbsent(of(service, task), _ -> new ArrayList<>()).add(task);
    }
    return taskSlots;
  }

  /** The tasks of the service by slot; none if there is no such service any more. */
  public static SortedMap<TaskSlot, List<Task>> group(ClusterState state, ServiceId service) {
    return state
        .services()
        .get(service)
        .map(found -> group(found, state.tasksOf(service)))
        .orElseGet(TreeMap::new);
  }

  /** The service's tasks here, in the order of their ids. */
  public List<Task> tasks(ClusterState state, ServiceId service) {
    return node.map(id ->
            state.tasksOn(id).stream()
                .filter(task -> task.serviceId().equals(Optional.of(service)))
                .toList())
        .orElseGet(() -> state.tasksIn(service, slot));
  }

  @Override
  public int compareTo(TaskSlot other) {
    return ORDER.compare(this, other);
  }
}
