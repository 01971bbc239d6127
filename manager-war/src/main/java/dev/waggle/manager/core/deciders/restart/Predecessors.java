package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;

/** Finds a slot's stopping tasks that may still run, on nodes that can report their end. */
final class Predecessors {
  private static final Comparator<Task> NEWEST_FIRST =
      Comparator.<Task>comparingLong(task -> task.bookkeeping().createdAtMillis())
          .reversed()
          .thenComparing(Task::id);

  private Predecessors() {}

  /** Returns the slot's stopping tasks, newest first. */
  static List<Task> stillRunning(ClusterState state, List<Task> slot) {
    return slot.stream()
        .filter(task -> task.desiredState().isAfter(TaskState.COMPLETE))
        .filter(task -> mayRun(state, task))
        .sorted(NEWEST_FIRST)
        .toList();
  }

  private static boolean mayRun(ClusterState state, Task task) {
    return RestartRule.mayStillRun(state, task)
        && (!task.state().isTerminal() || isEvictedContainer(task));
  }

  /** Whether the task was evicted, and so is REJECTED, while its container still runs. */
  private static boolean isEvictedContainer(Task task) {
    return RestartRule.isStopUnconfirmed(task)
        && task.status().containerStatus().filter(container -> container.pid() > 0).isPresent();
  }

  /** Whether the stopping task may still write pinned data on its successor's node. */
  static boolean mayStillWrite(ClusterState state, Task old, Task successor) {

    return !DesiredState.isWanted(old)
        && RestartRule.mayStillRun(state, old)
        && successor.nodeId().or(old::nodeId).equals(old.nodeId())
        && new TaskData(state, old).isSoleWriter();
  }
}
