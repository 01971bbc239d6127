package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.orchestrator.UpdatableSlots;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Updates one slot of a service, or one node of a global service. A task is <em>clean</em> if it
 * matches the service's spec. A <em>run</em> is one rolling update.
 *
 * @param currentTasks the slot's current tasks: those desired to run, or else the newest, which
 *     ended and may not be restarted
 * @param attempts all tasks of the slot
 */
record SlotUpdate(
    ClusterState state,
    Service service,
    TaskSlot taskSlot,
    List<Task> currentTasks,
    List<Task> attempts) {

  private static final int RANK_UNFIT_NODE = 3;
  static final Comparator<Task> RUNNING_THEN_NEW =
      Comparator.<Task, Boolean>comparing(task -> task.state() == TaskState.RUNNING)
          .thenComparingLong(task -> task.bookkeeping().createdAtMillis())
          .thenComparing(Task::id);

  /** Returns the slots that an update of the service visits. */
  static List<SlotUpdate> of(Draft draft, DecisionContext context, Service service) {
    ClusterState state = draft.state();
    Map<TaskSlot, List<Task>> all = TaskSlot.group(service, state.tasksOf(service.id()));
    return UpdatableSlots.of(state, service, context.clusterMillis()).entrySet().stream()
        .map(slot ->
            new SlotUpdate(
                state,
                service,
                slot.getKey(),
                slot.getValue(),
                all.getOrDefault(slot.getKey(), List.of())))
        .toList();
  }

  boolean isDirty(Task task) {
    return TaskStaleness.isDirty(state, service, task);
  }

  List<Task> wanted() {
    return currentTasks.stream()
        .filter(task -> !task.desiredState().isAfter(TaskState.RUNNING))
        .toList();
  }

  /** Whether none of the slot's current tasks matches the spec. */
  boolean isDirty() {
    return currentTasks.stream().allMatch(this::isDirty);
  }

  /**
   * Whether the run has already updated this slot. It tries again only after the old release has
   * returned to it.
   */
  boolean isTried(UpdateRun run) {
    return attempts.stream()
        .filter(task -> task.bookkeeping().createdAtMillis() >= newestMillis())
        .anyMatch(task -> MonitoredTasks.isIn(run, task) && !Scheduler.lacksImage(task));
  }

  Optional<Task> newest() {
    return attempts.stream()
        .max(Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()));
  }

  boolean isMoving() {
    return wanted().stream().anyMatch(task -> task.runningMove().isPresent());
  }

  boolean lastLackedImage() {
    return newest().filter(Scheduler::lacksImage).isPresent();
  }

  boolean hasImageRejection(UpdateRun run) {
    return attempts.stream()
        .anyMatch(task -> MonitoredTasks.isIn(run, task) && Scheduler.lacksImage(task));
  }

  /** Returns the task that runs, or that is about to restart a release that has worked. */
  Optional<Task> healthyTask() {
    return wanted().stream()
        .filter(task ->
            task.state() == TaskState.RUNNING
                || (service.lastGood().isPresent()
                    && !task.state().isTerminal()
                    && task.bookkeeping().monitorPeriod().isEmpty()))
        .findFirst();
  }

  /**
   * Returns the task with data that runs, or is about to follow one that did. Empty if the slot
   * only waits for a node.
   */
  Optional<Task> taskWithData() {
    return wanted().stream()
        .filter(
            task -> task.state() == TaskState.RUNNING || service.lastGood().isPresent() || hasRun())
        .filter(task -> !task.state().isTerminal() && new TaskData(state, task).followsData())
        .flatMap(task ->
            Stream.concat(Stream.of(task), attempts.stream())
                .flatMap(any -> VolumePins.boundTo(state, any).stream())
                .filter(node -> !NodeConditions.losesTasks(state, node.id()))
                .map(node -> task.withNodeId(node.id())))
        .findFirst();
  }

  /** A task may serve before its release counts as good. One that ended by itself did not. */
  private boolean hasRun() {
    return attempts.stream()
        .filter(task -> !RestartRule.hasEndedByItself(task))
        .anyMatch(task ->
            task.state() == TaskState.RUNNING || task.bookkeeping().startedAtMillis().isPresent());
  }

  /** Returns the node of the task that only a successor with an image may replace. */
  Optional<NodeId> keptOn() {
    return healthyTask().flatMap(Task::nodeId).or(() -> taskWithData().flatMap(Task::nodeId));
  }

  /**
   * Returns the update order, lowest first: not running but assigned; unassigned; running; running
   * on a node that cannot take the new task. Replacing idle slots first costs no capacity. A
   * provisional task counts as not running, or each bad release would take another slot.
   */
  int rank() {
    if (currentTasks.stream().noneMatch(task -> task.status().isConfirmedRunning())) {
      return currentTasks.stream().anyMatch(task -> !task.state().isBefore(TaskState.ASSIGNED))
          ? 0
          : 1;
    }
    return currentTasks.stream()
            .anyMatch(task -> TaskStaleness.nodeFitsNewSpec(state, service, task))
        ? 2
        : RANK_UNFIT_NODE;
  }

  /** Returns the old task that keeps running while its replacement starts, if any. */
  Optional<Task> overlapping(UpdateRules rules) {
    return rules.isStartFirst()
        ? serving().filter(task -> !new TaskData(state, task).isSoleWriter())
        : Optional.empty();
  }

  /** Returns the outdated task that is running or starting, if any. */
  Optional<Task> serving() {
    return wanted().stream()
        .filter(this::isDirty)
        .filter(task ->
            task.state().isBefore(TaskState.ASSIGNED)
                ? isRestartBesideUpdate(task)
                : !task.state().isTerminal())
        .max(RUNNING_THEN_NEW);
  }

  private boolean isRestartBesideUpdate(Task old) {
    return wanted().stream()
        .filter(task -> MonitoredTasks.isUndecided(task) && !isDirty(task))
        .anyMatch(
            task -> task.bookkeeping().createdAtMillis() < old.bookkeeping().createdAtMillis());
  }

  /** Whether the slot got an old task by a move or during the run, which is about to serve. */
  boolean isRecovering(UpdateRun run) {
    return wanted().stream()
        .anyMatch(task ->
            task.state().isBefore(TaskState.RUNNING)
                && (task.runningMove().isPresent()
                    || task.bookkeeping().createdAtMillis()
                        > run.begunAtMillis().orElse(Long.MAX_VALUE))
                && (task.status().err().isEmpty() || Scheduler.isHeld(task))
                && CrashLoop.of(state, task).isEmpty());
  }

  /** Whether the update would stop a running task, and free no room that a new one can use. */
  boolean stopsWithoutGain(UpdateRules rules) {
    return rank() == RANK_UNFIT_NODE && overlapping(rules).isEmpty();
  }

  private long newestMillis() {
    return currentTasks.stream()
        .mapToLong(task -> task.bookkeeping().createdAtMillis())
        .max()
        .orElse(0);
  }

  /**
   * Whether a task of the current spec, newer than the slot's current tasks, ended by itself. Older
   * ones are ignored: they date from before a rollback returned to this spec.
   */
  boolean hasTriedCurrentSpec() {
    long current = service.bookkeeping().specVersion();
    long since = newestMillis();
    return attempts.stream()
        .filter(task -> task.bookkeeping().specVersion() == current)
        .filter(RestartRule::hasEndedByItself)
        .anyMatch(task -> task.bookkeeping().createdAtMillis() > since);
  }

  /** Creates a task of the current spec in the slot, monitored by the run. */
  Task replace(Draft draft, DecisionContext context, UpdateRun run, UpdateRules rules) {
    Task created = replace(draft, context, overlapping(rules));
    Optional<TaskId> replaced = created.bookkeeping().awaits().or(this::stoppedBefore);
    Task.Bookkeeping kept =
        created.bookkeeping().withAwaits(replaced, created.bookkeeping().awaitUntilMillis());
    boolean mayComplete = service.isRollingBack() || wanted().stream().noneMatch(this::isServer);
    Task monitored =
        MonitoredTasks.startMonitorPeriod(run, created.withBookkeeping(kept), mayComplete);
    draft.put(monitored);
    return monitored;
  }

  /** A task whose slot keeps exiting with 0 is a one-shot, even while it runs. */
  private boolean isServer(Task task) {
    return task.state() == TaskState.RUNNING
        && CrashLoop.of(state, task).filter(loop -> FrozenText.EXITED.is(loop.error())).isEmpty();
  }

  /**
   * Returns the task that a superseded run stopped for a replacement that never got a node. Without
   * this, each unschedulable update would stop one more task.
   */
  private Optional<TaskId> stoppedBefore() {
    return wanted().stream()
        .filter(task -> task.state().isBefore(TaskState.ASSIGNED))
        .map(Task::bookkeeping)
        .filter(kept -> kept.monitorPeriod().isPresent())
        .flatMap(kept -> kept.awaits().stream())
        .findFirst();
  }

  /** Records a failed pull as a rejected task of the run. The slot's other tasks stay. */
  void rejectForImage(
      Draft draft, DecisionContext context, UpdateRun run, NodeId node, String error) {
    Task created =
        UpdatableSlots.newTask(draft, context, service, taskSlot, attempts).withNodeId(node);
    TaskStatus status =
        TaskStatus.of(context.wallClock(), TaskState.REJECTED, FrozenText.IMAGE_MISSING.text())
            .withErr(error);
    Task rejected =
        TaskTransitions.observed(MonitoredTasks.startMonitorPeriod(run, created), status, context);
    stop(draft, context, MonitoredTasks.updated(rejected, context.clusterMillis()));
  }

  /** Replaces a failed task of the current spec with a new one that the run monitors. */
  void retry(Draft draft, DecisionContext context, UpdateRun run, UpdateRules rules) {
    boolean mayComplete =
        attempts.stream().noneMatch(task -> task.state() == TaskState.COMPLETE && !isDirty(task));
    draft.put(
        MonitoredTasks.startMonitorPeriod(
            run, replace(draft, context, overlapping(rules)), mayComplete));
  }

  /** Replaces the slot's tasks at once with a task of the current spec, outside any run. */
  void catchUp(Draft draft, DecisionContext context) {
    draft.put(replace(draft, context, Optional.empty()));
  }

  private Task replace(Draft draft, DecisionContext context, Optional<Task> kept) {
    wanted().stream()
        .filter(task -> !kept.equals(Optional.of(task)))
        .forEach(task -> stop(draft, context, task));
    return UpdatableSlots.newTask(draft, context, service, taskSlot, attempts);
  }

  static void stop(Draft draft, DecisionContext context, Task task) {
    draft.put(TaskTransitions.desired(task, TaskState.SHUTDOWN, context));
  }
}
