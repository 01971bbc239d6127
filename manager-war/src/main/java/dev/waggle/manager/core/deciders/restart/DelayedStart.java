package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Lets replacements start: desired READY becomes RUNNING (COMPLETE for a job's task) once the delay
 * is over and no other task of the slot may still run, or the wait for that has reached its limit.
 * Until then the agent may prepare the container, so that the switch is quick.
 */
public final class DelayedStart implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    List<Task> due =
        state.delayedTasks().stream().filter(task -> isDue(task, context.clusterMillis())).toList();
    Set<ServiceId> affected = due.isEmpty() ? Set.of() : AffectedServices.of(draft);
    for (Task task : due) {
      task.serviceId()
          .filter(affected::contains)
          .flatMap(state.services()::get)
          .ifPresent(service ->
              startIfSlotFree(
                  draft, context, task, TaskSlot.of(service, task).tasks(state, service.id())));
    }
  }

  private static boolean isDue(Task task, long nowMillis) {
    OptionalLong startAt = task.bookkeeping().startAtMillis();
    return task.desiredState() == TaskState.READY
        && !task.state().isTerminal()
        && startAt.isPresent()
        && startAt.getAsLong() <= nowMillis;
  }

  private static void startIfSlotFree(
      Draft draft, DecisionContext context, Task task, List<Task> slot) {
    long now = context.clusterMillis();
    List<Task> running = Predecessors.stillRunning(draft.state(), slot);
    // No timeout applies here, because a second writer would corrupt pinned data.
    if (slot.stream().anyMatch(old -> Predecessors.mayStillWrite(draft.state(), old, task))) {
      return;
    }
    boolean mustWait = !running.isEmpty() && now < awaitUntil(task);
    List<Task> unreported = UnreportedEnds.in(draft.state(), slot, now);
    if (!unreported.isEmpty() && !mustWait) {
      long last = UnreportedEnds.lastMillis(draft.state(), unreported);
      draft.put(StartCondition.awaitingUntil(task, last));
    }
    if (!unreported.isEmpty() || mustWait) {
      return;
    }
    running.forEach(old -> draft.put(markOverdue(old, task, context)));
    Task released = TaskTransitions.desired(task, DesiredState.of(task), context);
    draft.put(StartCondition.removedFrom(released));
  }

  /** Sets an error on the old task that explains why two tasks of the slot may be running. */
  private static Task markOverdue(Task old, Task successor, DecisionContext context) {
    String why = "did not report in time that it stopped: task " + successor.id() + " replaces it";
    TaskStatus status = old.status().withErr(why);
    // Keep an evicted task's status time: a newer one means "stopped", and frees its addresses.
    return RestartRule.wasEvicted(old)
        ? old.withStatus(status)
        : TaskTransitions.observed(old, status, context);
  }

  private static long awaitUntil(Task task) {
    return task.bookkeeping().awaitUntilMillis().orElse(Long.MIN_VALUE);
  }

  /** Returns the task's deadlines in cluster time, at which it must be checked again. */
  public static LongStream deadlines(Task task) {
    Task.Bookkeeping b = task.bookkeeping();
    return task.desiredState() == TaskState.READY
        ? LongStream.concat(b.startAtMillis().stream(), b.awaitUntilMillis().stream())
        : LongStream.empty();
  }
}
