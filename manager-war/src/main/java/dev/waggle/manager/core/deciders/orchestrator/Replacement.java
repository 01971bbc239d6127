package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.restart.StartCondition;
import dev.waggle.manager.core.rules.text.TaskErrors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.Eviction;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.MonitorPeriod;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;

/**
 * Replaces tasks that ended or must leave their node. The old task is shut down. If the restart
 * policy allows it, a new task is prepared in the same slot and started later.
 */
final class Replacement {
  /**
   * The most new tasks for one service in one round. Later rounds create the rest, so that a large
   * service does not delay other work.
   */
  static final int MAX_PER_ROUND = 2_000;

  private final RestartRule rule;
  private final TaskFactory factory;

  Replacement(RestartRule rule, TaskFactory factory) {
    this.rule = rule;
    this.factory = factory;
  }

  /** Whether the task should run, but has ended or must leave its node. */
  boolean needsReplacing(ClusterState state, Task task, long nowMillis) {
    return DesiredState.isWanted(task)
        && !DesiredState.isJobDone(task)
        && (task.state().isTerminal()
            ? !rule.mustAwaitDelay(task, nowMillis)
            : Eviction.mustLeave(state, task) && !state.isMovingAway(task));
  }

  /**
   * Replaces one task. Creates none if an update has already added a newer task to the slot.
   *
   * @param slot all tasks of the slot, including {@code old}
   * @param history the tasks that count as attempts for the restart policy
   */
  void replace(
      Draft draft,
      DecisionContext context,
      Service service,
      Task old,
      List<Task> slot,
      List<Task> history) {
    replace(
        draft,
        context,
        service,
        old,
        slot,
        rule.mayRestart(draft.state(), old, history, context.clusterMillis()),
        false);
  }

  /** Replaces a task that has not failed. The restart policy does not apply or count it. */
  void handOver(Draft draft, DecisionContext context, Service service, Task old) {
    List<Task> slot = TaskSlot.of(service, old).tasks(draft.state(), service.id());
    // The task that a rebalance or drain would have replaced keeps the slot.
    boolean isSpare =
        old.runningMove().isPresent() && slot.stream().filter(DesiredState::isWanted).count() > 1;
    replace(draft, context, service, old, slot, !isSpare, true);
  }

  private void replace(
      Draft draft,
      DecisionContext context,
      Service service,
      Task old,
      List<Task> slot,
      boolean restarts,
      boolean isHandover) {
    if (draft.state().tasks().get(old.id()).filter(DesiredState::isWanted).isEmpty()) {
      return; // a retry that was stopped for the other task of its slot
    }
    long now = context.clusterMillis();
    Task stopped = TaskTransitions.desired(old, TaskState.SHUTDOWN, context);
    draft.put(stopped);
    TaskSlot taskSlot = TaskSlot.of(service, old);
    if (!JobProgress.mayGetTask(service, taskSlot) || !restarts) {
      return;
    }
    ServingRelease serving = new ServingRelease(draft.state(), service);
    List<Task> slotAfterStop =
        serving.stopRetriesBeside(draft, context, old, slot).stream()
            .map(task -> task.equals(old) ? stopped : task)
            .toList();
    if (hasNewerTask(old, slotAfterStop)) {
      return;
    }
    Service release = serving.after(old);
    StartCondition condition =
        isHandover
            ? rule.newTaskIn(draft.state(), slotAfterStop, now)
            : rule.successorOf(draft.state(), stopped, slotAfterStop, now);

    Task created =
        factory.orderAfter(
            slotAfterStop, factory.create(draft, context, release, taskSlot, TaskState.READY));
    // A new spec may fix the crash, so it resets the failure count.
    Optional<Failures> failures =
        CrashLoop.failuresAfter(
            draft.state(),
            old,
            () -> TaskErrors.forStorage(draft.state(), old),
            context.wallClock());
    if (failures.isPresent() && !TaskStaleness.isSameButForPlacement(draft.state(), release, old)) {
      failures = Optional.empty();
    }
    boolean isFree = isHandover || RestartRule.costsNoAttempt(draft.state(), old);
    Task.Bookkeeping inheritedState =
        created
            .bookkeeping()
            .withMonitorPeriod(inheritedMonitorPeriod(old))
            .withFailures(failures)
            .withHandover(isFree ? Optional.of(true) : Optional.empty());
    draft.put(condition.applyTo(created.withBookkeeping(inheritedState)));
  }

  /** Replaces a task that could not start. The restart policy does not apply or count it. */
  void replaceUnstarted(Draft draft, DecisionContext context, Service service, Task old) {
    draft.put(TaskTransitions.desired(old, TaskState.REMOVE, context));
    List<Task> slot = TaskSlot.of(service, old).tasks(draft.state(), service.id());
    if (!hasNewerTask(old, slot)) {
      Service release = new ServingRelease(draft.state(), service).after(old);
      Task next = newTask(draft, context, release, TaskSlot.of(service, old), slot);
      draft.put(
          next.withBookkeeping(
              next.bookkeeping()
                  .withMonitorPeriod(inheritedMonitorPeriod(old))
                  .withFailures(old.bookkeeping().failures())
                  .withHandover(old.bookkeeping().handover())));
    }
  }

  /** Creates a task for a slot or node that has no active task. */
  void fill(
      Draft draft,
      DecisionContext context,
      Service service,
      TaskSlot taskSlot,
      List<Task> earlier) {
    if (JobProgress.mayGetTask(service, taskSlot)) {
      Service release = new ServingRelease(draft.state(), service).forEmpty(taskSlot, earlier);
      draft.put(newTask(draft, context, release, taskSlot, earlier));
    }
  }

  /**
   * Creates a task from the current spec, without adding it to the draft. The task waits while a
   * stopping task of the same slot or node may still run.
   *
   * @param earlier the existing tasks of that slot or node
   */
  Task newTask(
      Draft draft,
      DecisionContext context,
      Service service,
      TaskSlot taskSlot,
      List<Task> earlier) {
    if (service.isOneOff() && !service.isVerifier()) {
      // It has no start time: its client starts it, after attaching to the container.
      return factory.orderAfter(
          earlier, factory.create(draft, context, service, taskSlot, TaskState.READY));
    }
    StartCondition condition = rule.newTaskIn(draft.state(), earlier, context.clusterMillis());
    boolean waits = !condition.isMet(context.clusterMillis());
    TaskState desired = waits ? TaskState.READY : DesiredState.of(service);
    Task created =
        factory.orderAfter(earlier, factory.create(draft, context, service, taskSlot, desired));
    return waits ? condition.applyTo(created) : created;
  }

  /** Passes an update's pending monitoring on to the new task, unless the old ended by itself. */
  private static Optional<MonitorPeriod> inheritedMonitorPeriod(Task old) {
    return old.state().isTerminal() && !RestartRule.wasEvicted(old)
        ? Optional.empty()
        : old.bookkeeping().monitorPeriod().filter(MonitorPeriod::isPending);
  }

  private static boolean hasNewerTask(Task task, List<Task> slot) {
    return slot.stream()
        .filter(DesiredState::isWanted)
        .anyMatch(
            other -> other.bookkeeping().createdAtMillis() > task.bookkeeping().createdAtMillis());
  }
}
