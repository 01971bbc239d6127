package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;

/** Decides whether a task must leave its node. Local data can keep it there. */
public final class Eviction {
  private Eviction() {}

  /** Whether the task must be replaced because of its node. */
  public static boolean mustLeave(ClusterState state, Task task) {
    return task.nodeId().filter(node -> NodeConditions.losesTasks(state, node)).isPresent()
        || movesForShutdown(state, task);
  }

  /**
   * Whether the task moves because its machine shuts down. A task with local data stays, pinned or
   * not: the machine may return before it is marked Down, as a sole manager does. A task that would
   * not be restarted stays, too. So does a job that has begun, since a successor would repeat its
   * work.
   */
  public static boolean movesForShutdown(ClusterState state, Task task) {
    if (task.nodeId().filter(node -> NodeConditions.isShuttingDown(state, node)).isEmpty()) {
      return false;
    }
    TaskData data = new TaskData(state, task);
    TaskSpec spec = state.templateOf(task);
    return data.service().filter(TaskSlot::isGlobal).isEmpty()
        && spec.restartOrDefault().conditionOrDefault() != RestartCondition.NONE
        && (task.jobIteration().isEmpty() || task.state().isBefore(TaskState.STARTING))
        && !data.staysThroughShutdown();
  }
}
