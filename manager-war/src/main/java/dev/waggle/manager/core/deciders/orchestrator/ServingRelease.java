package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.spec.service.FailureAction;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the spec for tasks that no update creates: restarts, moves and new replicas. While an
 * update is stalled, each slot keeps its release, and new slots get the last good one. Otherwise
 * each restart would hand another slot to a release that does not work.
 */
public record ServingRelease(ClusterState state, Service service) {
  /** Whether the update is stalled, and new replicas get an older release that still has tasks. */
  public boolean isOld() {
    return service.previousSpecServes()
        || (lastGood().isPresent() && TaskStaleness.hasDirtyTask(state, service));
  }

  /** Returns the service to create the task's successor from. An updated slot stays updated. */
  public Service after(Task old) {
    return keptRelease(old).orElseGet(this::newest);
  }

  /** Returns the service to create a task from in a slot or on a node that has none. */
  Service forEmpty(TaskSlot taskSlot, List<Task> earlier) {
    return taskSlot
        .node()
        .flatMap(_ -> lastToServe(earlier))
        .map(this::after)
        .or(() ->
            lastGood()
                .filter(
                    good -> TaskStaleness.hasDirtyTask(state, newest()) && canRun(good, taskSlot)))
        .orElseGet(this::newest);
  }

  /** Returns the service to create a new replica from. It is the same for every slot. */
  public Service forNewReplica() {
    return forEmpty(TaskSlot.inSlot(1), List.of());
  }

  /**
   * Stops a failed update's retries beside a task that must be replaced, so that the slot stays
   * with the release that works. Returns the slot's tasks after that, without an update's task that
   * waits for a node.
   */
  public List<Task> stopRetriesBeside(
      Draft draft, DecisionContext context, Task old, List<Task> slot) {
    if (keptRelease(old).isEmpty()) {
      return slot;
    }
    TaskSlot taskSlot = TaskSlot.of(service, old);
    taskSlot.tasks(draft.state(), service.id()).stream()
        .filter(
            task -> !isOutdated(task) && task.state() != TaskState.RUNNING && !isMonitored(task))
        .forEach(task -> draft.put(TaskTransitions.desired(task, TaskState.SHUTDOWN, context)));
    return taskSlot.tasks(draft.state(), service.id()).stream()
        .filter(task -> !waitsForNode(task))
        .toList();
  }

  private Service newest() {
    return TaskFactory.effective(service);
  }

  private boolean isOutdated(Task task) {
    return TaskStaleness.isDirty(state, newest(), task);
  }

  /** The older release that the task's slot stays with, if any. */
  private Optional<Service> keptRelease(Task old) {
    // A task of the new spec from before the run's start would escape its monitoring.
    boolean isDue =
        service.hold().isEmpty()
            && service.bookkeeping().updateRun().filter(run -> run.slots().isEmpty()).isPresent();
    Optional<Service> older = olderRelease();
    if (older.isEmpty() || !(isDue || isStalled()) || !isOutdated(old) || givesWay(old)) {
      return Optional.empty();
    }
    return older
        // A later release may have upgraded the slot's data.
        .flatMap(good ->
            old.bookkeeping().specVersion() > good.bookkeeping().specVersion()
                ? state
                    .specOf(old)
                    .map(own -> TaskFactory.withRetained(service, own))
                    .filter(this::isComplete)
                : Optional.of(good))
        .filter(release -> canRun(release, TaskSlot.of(service, old)));
  }

  /** Whether the task keeps failing, while the new spec runs or is being tried in its slot. */
  private boolean givesWay(Task old) {
    return CrashLoop.of(state, old).isPresent()
        && state
            .streamTasksOf(service.id())
            .filter(task -> DesiredState.isWanted(task) && !isOutdated(task) && !waitsForNode(task))
            .anyMatch(task ->
                TaskSlot.of(service, task).equals(TaskSlot.of(service, old))
                    || (task.status().isConfirmedRunning() && CrashLoop.of(state, task).isEmpty()));
  }

  /** False if only the new spec has a node to run on. */
  private boolean canRun(Service release, TaskSlot taskSlot) {
    return hasNode(release, taskSlot) || !hasNode(newest(), taskSlot);
  }

  private boolean hasNode(Service release, TaskSlot taskSlot) {
    EligibleNodes eligible = EligibleNodes.of(state, release);
    return taskSlot
        .node()
        .map(Stream::of)
        .orElseGet(() -> state.nodes().stream().map(Node::id))
        .anyMatch(node -> eligible.at(node) == EligibleNodes.Eligibility.ELIGIBLE);
  }

  /** The task that had the node until it lost its tasks, as in a drain. */
  private Optional<Task> lastToServe(List<Task> earlier) {
    return earlier.stream()
        .max(
            Comparator.<Task>comparingLong(
                    task -> task.bookkeeping().desiredShutdownAtMillis().orElse(0))
                .thenComparing(this::isOutdated));
  }

  private Optional<Service> lastGood() {
    Optional<Service> older = olderRelease();
    return older.isPresent() && isStalled() ? older : Optional.empty();
  }

  /** The last good release, if nothing that it needs was removed. */
  private Optional<Service> olderRelease() {
    return TaskFactory.lastGood(service)
        .filter(good -> !TaskStaleness.isSameRelease(good, newest()))
        .filter(this::isComplete);
  }

  private boolean isComplete(Service release) {
    return UsedPayloads.missing(state, release.spec()).isEmpty()
        && NetworkTargets.refusal(state, release.spec()).isEmpty();
  }

  /** Whether the update has a task that fits on no node, in a slot that has had one. */
  public boolean waitsForNode() {
    return service.bookkeeping().updateRun().isPresent()
        && service.lastGood().isPresent()
        && state.unassignedTasksOf(service.id()).stream()
            .filter(this::waitsForNode)
            .flatMap(task -> TaskSlot.of(service, task).tasks(state, service.id()).stream())
            .anyMatch(task -> !task.state().isBefore(TaskState.ASSIGNED));
  }

  private boolean waitsForNode(Task task) {
    return task.state() == TaskState.PENDING
        && task.desiredState() == TaskState.RUNNING
        && task.status().err().isPresent()
        && isMonitored(task);
  }

  /** Whether the update awaits the result of this task, which may be the fix for the old one. */
  private boolean isMonitored(Task task) {
    return task.bookkeeping()
        .monitorPeriod()
        .flatMap(monitorPeriod ->
            service.bookkeeping().updateRun().filter(run -> run.number() == monitorPeriod.run()))
        .isPresent();
  }

  /** Whether the update is held, is paused, waits for a node, or has no task that has run yet. */
  private boolean isStalled() {
    if (service.hold().isPresent()) {
      return service.previousSpecServes();
    }
    return service.isUpdatePaused()
        || waitsForNode()
        || service
            .bookkeeping()
            .updateRun()
            .filter(run -> run.slots().isPresent() && !hasProgressed(run))
            .isPresent();
  }

  /** An update that ignores failures need not show that its spec runs. */
  private boolean hasProgressed(UpdateRun run) {
    boolean continues =
        service.spec().updateOrDefault().failureActionOrDefault() == FailureAction.CONTINUE;
    return state
        .streamTasksOf(service.id())
        .filter(task -> !Scheduler.lacksImage(task))
        .flatMap(task -> task.bookkeeping().monitorPeriod().stream())
        .anyMatch(monitorPeriod ->
            monitorPeriod.run() == run.number()
                && (continues || monitorPeriod.ranAtMillis().isPresent()));
  }
}
