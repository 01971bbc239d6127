package dev.waggle.manager.core.deciders.restart;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * When a replacement may start, in cluster time: not before {@code startAtMillis}, and while
 * another task of its slot may still run not before {@code awaitUntilMillis}.
 *
 * @param awaits the task whose end is waited for
 */
public record StartCondition(long startAtMillis, Optional<TaskId> awaits, long awaitUntilMillis) {

  public boolean isMet(long nowMillis) {
    return awaits.isEmpty() && startAtMillis <= nowMillis;
  }

  /** Returns the task with this condition stored in its bookkeeping. */
  public Task applyTo(Task task) {
    return task.withBookkeeping(
        task.bookkeeping()
            .withStartAtMillis(OptionalLong.of(startAtMillis))
            .withAwaits(awaits, OptionalLong.of(awaitUntilMillis)));
  }

  /** Returns the task with a new deadline for waiting on the other tasks of its slot. */
  static Task awaitingUntil(Task task, long awaitUntilMillis) {
    return task.withBookkeeping(
        task.bookkeeping()
            .withAwaits(task.bookkeeping().awaits(), OptionalLong.of(awaitUntilMillis)));
  }

  /**
   * Clears the task's start condition. An update's unscheduled task keeps the reference to the task
   * that it replaces, which gives it priority for the freed resources.
   */
  static Task removedFrom(Task task) {
    Task.Bookkeeping b = task.bookkeeping();
    boolean hasPriority =
        task.state().isBefore(TaskState.ASSIGNED) && b.monitorPeriod().isPresent();
    return task.withBookkeeping(
        b.withStartAtMillis(OptionalLong.empty())
            .withAwaits(hasPriority ? b.awaits() : Optional.empty(), OptionalLong.empty()));
  }
}
