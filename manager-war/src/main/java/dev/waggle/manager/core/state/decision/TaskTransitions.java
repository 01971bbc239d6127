package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.OptionalLong;

/** Changes a task's desired or observed state, and sets its timestamps from the round. */
public final class TaskTransitions {
  private TaskTransitions() {}

  /** Advances the desired state. A task that is already there or beyond is unchanged. */
  public static Task desired(Task task, TaskState desired, DecisionContext context) {
    if (!desired.isAfter(task.desiredState())) {
      return task;
    }
    Task changed = task.withDesiredState(desired).withUpdatedAt(context.wallClock());
    boolean firstStop =
        desired.isAfter(TaskState.COMPLETE)
            && task.bookkeeping().desiredShutdownAtMillis().isEmpty();
    return firstStop
        ? changed.withBookkeeping(
            task.bookkeeping().withDesiredShutdownAtMillis(context.clusterMillis()))
        : changed;
  }

  /** Stops the tasks of a stopped service. They are not removed, so that their logs stay. */
  public static void shutDownAll(Draft draft, ServiceId service, DecisionContext context) {
    draft.state().tasksOf(service).stream()
        .filter(task -> DesiredState.isWanted(task) && !DesiredState.isJobDone(task))
        .forEach(task -> draft.put(desired(task, TaskState.SHUTDOWN, context)));
  }

  /** The task with this status, applied now. The status keeps the timestamp that it has. */
  public static Task observed(Task task, TaskStatus status, DecisionContext context) {
    Task.Bookkeeping bookkeeping = task.bookkeeping();
    if (task.state() == TaskState.RUNNING) {
      bookkeeping =
          bookkeeping.withStartedAtMillis(OptionalLong.of(bookkeeping.runningSinceMillis()));
    }
    long elapsed = context.clusterMillis() - bookkeeping.statusAppliedAtMillis();
    if (task.state() == TaskState.STARTING
        && status.state() == TaskState.RUNNING
        && elapsed > Task.Bookkeeping.QUICK_START_MILLIS) {
      bookkeeping = bookkeeping.withStartupMillis(OptionalLong.of(elapsed));
    }
    return task.withStatus(status)
        .withBookkeeping(bookkeeping.withStatusAppliedAtMillis(context.clusterMillis()))
        .withUpdatedAt(context.wallClock());
  }

  /** Stores the task with this status, unless it has it already. */
  public static void setStatus(Draft draft, DecisionContext context, Task task, TaskStatus status) {
    if (!status.equals(task.status())) {
      draft.put(observed(task, status.withTimestamp(context.wallClock()), context));
    }
  }
}
