package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Autoscale;
import dev.waggle.model.task.TaskState;
import java.util.List;

/**
 * The slots above an autoscaled service's minimum that have never had a node. No client has asked
 * for them, so no update and no deploy waits for them.
 */
public final class UnschedulableSlots {
  private UnschedulableSlots() {}

  /** Returns the tasks of each such slot. */
  public static List<List<Task>> of(ClusterState state, Service service) {
    Autoscale policy = service.policies().autoscale().orElse(null);
    if (policy == null) {
      return List.of();
    }
    return TaskSlot.group(
            service,
            state.tasksOf(service.id()).stream()
                .filter(task -> task.desiredState() != TaskState.REMOVE)
                .toList())
        .values()
        .stream()
        .filter(slot ->
            slot.stream()
                .allMatch(task -> task.nodeId().isEmpty() && task.bookkeeping().awaits().isEmpty()))
        .filter(slot ->
            slot.stream()
                .anyMatch(task -> DesiredState.isWanted(task) && task.status().err().isPresent()))
        .limit(Math.max(0, service.spec().replicas() - policy.min()))
        .toList();
  }
}
