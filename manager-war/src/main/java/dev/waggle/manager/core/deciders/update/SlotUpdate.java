package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskDirt;
import dev.waggle.manager.core.deciders.orchestrator.UpdatableSlots;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Stamps;
import dev.waggle.manager.core.state.slot.DirtyPlaces;
import dev.waggle.manager.core.state.slot.Place;
import dev.waggle.manager.core.state.slot.TaskData;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What an update does to one slot of a service, or to the task of a global one on a node. A task is
 * clean if it is what the service's spec asks for.
 *
 * @param standing the tasks that stand for the slot: those that are wanted, or else the newest,
 *     which ended and may not be restarted
 * @param attempts all its tasks
 */
record SlotUpdate(
    ClusterState state, Service service, Place place, List<Task> standing, List<Task> attempts) {
  private static final Comparator<Task> RUNNING_THEN_NEW =
      Comparator.<Task, Boolean>comparing(task -> task.state() == TaskState.RUNNING)
          .thenComparingLong(task -> task.bookkeeping().createdAtMillis())
          .thenComparing(Task::id);

  /**
   * The slots in which a task is wanted beside another, or beside a newer one that is done. Also on
   * nodes that take no update now. A move ends by its own rules.
   */
  static List<SlotUpdate> crowded(Draft draft, Service service) {
    ClusterState state = draft.state();
    return DirtyPlaces.withHistory(draft, service).entrySet().stream()
        .map(
            slot -> new SlotUpdate(state, service, slot.getKey(), slot.getValue(), slot.getValue()))
        .filter(slot -> slot.wanted().size() > (slot.isDone() ? 0 : 1))
        .filter(slot -> slot.wanted().stream().noneMatch(task -> task.openMove().isPresent()))
        .toList();
  }

  /** The slots through which an update of the service goes. */
  static List<SlotUpdate> of(Draft draft, DecisionContext context, Service service) {
    ClusterState state = draft.state();
    Map<Place, List<Task>> all = Place.group(service, state.tasksOf(service.id()));
    return UpdatableSlots.of(state, service, context.clusterMillis()).entrySet().stream()
        .map(
            slot ->
                new SlotUpdate(
                    state,
                    service,
                    slot.getKey(),
                    slot.getValue(),
                    all.getOrDefault(slot.getKey(), List.of())))
        .toList();
  }

  private boolean isDirty(Task task) {
    return TaskDirt.isDirty(state, service, task);
  }

  private List<Task> wanted() {
    return standing.stream()
        .filter(task -> !task.desiredState().isAfter(TaskState.RUNNING))
        .toList();
  }

  /** Whether the newest task is clean, has completed, and was meant to. */
  private boolean isDone() {
    return attempts.stream()
        .max(Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()))
        .filter(task -> Trials.isDone(state, task) && !isDirty(task))
        .isPresent();
  }

  /** Whether no task of the slot is what the spec asks for. */
  boolean isDirty() {
    return standing.stream().allMatch(this::isDirty);
  }

  /** Whether the run has had its turn with this slot; it does not try twice. */
  boolean isTried(UpdateRun run) {
    return attempts.stream().anyMatch(task -> Trials.isIn(run, task));
  }

  /**
   * Which slot is taken sooner: those that do not run, since nothing is lost there, and first those
   * that have a node; then those that run; last those that run where the new task may not.
   */
  int rank() {
    if (standing.stream().noneMatch(task -> task.state() == TaskState.RUNNING)) {
      return standing.stream().anyMatch(task -> !task.state().isBefore(TaskState.ASSIGNED)) ? 0 : 1;
    }
    return standing.stream().anyMatch(task -> TaskDirt.mayFollowOnNode(state, service, task))
        ? 2
        : 3;
  }

  /**
   * Leaves one task in the slot: a clean one that runs, else the best that there is. Until the
   * clean one runs or is done, an earlier one may run beside it, unless the run takes the slot
   * anew.
   */
  void settle(Draft draft, DecisionContext context) {
    Optional<Task> next = wanted().stream().filter(t -> !isDirty(t)).max(RUNNING_THEN_NEW);
    Optional<Task> before =
        isDone() || next.filter(task -> task.state() == TaskState.RUNNING).isPresent()
            ? Optional.empty()
            : serving();
    wanted().stream()
        .filter(task -> !next.equals(Optional.of(task)) && !before.equals(Optional.of(task)))
        .forEach(task -> stop(draft, context, task));
    next.filter(task -> before.isPresent() && isLeftOver(task))
        .ifPresent(task -> stop(draft, context, Trials.without(task)));
  }

  /**
   * Whether a clean task that does not run beside an earlier one must give way, so that the slot is
   * dirty and has its turn in the run. With stop-first it may wait for what the earlier one holds,
   * such as a port. And a restart after an earlier run's failure would be watched by nobody.
   */
  private boolean isLeftOver(Task clean) {
    return service
        .bookkeeping()
        .updateRun()
        .filter(
            run ->
                overlapping(UpdateRules.of(service)).isEmpty()
                    || (run.slots().isEmpty() && !Trials.isUndecided(clean) && !isScaled()))
        .isPresent();
  }

  /** A slot that failed before must not pause a change of the replicas, or roll it back. */
  private boolean isScaled() {
    return service
        .previousSpec()
        .filter(before -> before.taskTemplate().equals(service.spec().taskTemplate()))
        .filter(before -> !before.mode().equals(service.spec().mode()))
        .filter(before -> Labels.policies(before).run().equals(service.policies().run()))
        .isPresent();
  }

  /** The earlier task that goes on while its successor starts. */
  private Optional<Task> overlapping(UpdateRules rules) {
    return rules.isStartFirst()
        ? serving().filter(task -> !new TaskData(state, task).isSoleWriter())
        : Optional.empty();
  }

  /** The earlier task that serves, or soon may. */
  private Optional<Task> serving() {
    return wanted().stream()
        .filter(this::isDirty)
        .filter(task -> !task.state().isBefore(TaskState.ASSIGNED) && !task.state().isTerminal())
        .max(RUNNING_THEN_NEW);
  }

  /**
   * Whether a task of the current spec has ended by itself in the slot after those that stand
   * there. One from before them is of a time to which a rollback has gone back since.
   */
  boolean hasSeenCurrentSpec() {
    long current = service.bookkeeping().specVersion();
    long since =
        standing.stream().mapToLong(task -> task.bookkeeping().createdAtMillis()).max().orElse(0);
    return attempts.stream()
        .filter(task -> task.bookkeeping().specVersion() == current)
        .filter(RestartRule::hasEndedByItself)
        .anyMatch(task -> task.bookkeeping().createdAtMillis() > since);
  }

  /** Puts a task of the current spec into the slot, on trial for the run. */
  void replace(Draft draft, DecisionContext context, UpdateRun run, UpdateRules rules) {
    Task created = replace(draft, context, overlapping(rules));
    Optional<TaskId> owed = created.bookkeeping().awaits().or(this::stoppedBefore);
    Task.Bookkeeping kept =
        created.bookkeeping().withAwaits(owed, created.bookkeeping().awaitUntilMillis());
    boolean mayComplete =
        service.isRollingBack()
            || wanted().stream().noneMatch(task -> task.state() == TaskState.RUNNING);
    draft.put(Trials.movedTo(run, created.withBookkeeping(kept), mayComplete));
  }

  /**
   * The task that an overtaken run has stopped for one that never had a node. The slot has cost one
   * already: were that forgotten, the next release that fits nowhere would stop another.
   */
  private Optional<TaskId> stoppedBefore() {
    return wanted().stream()
        .filter(task -> task.state().isBefore(TaskState.ASSIGNED))
        .map(Task::bookkeeping)
        .filter(kept -> kept.trial().isPresent())
        .flatMap(kept -> kept.awaits().stream())
        .findFirst();
  }

  /** Puts a slot on trial again whose task of the current spec has failed. */
  void retry(Draft draft, DecisionContext context, UpdateRun run, UpdateRules rules) {
    boolean mayComplete =
        attempts.stream().noneMatch(task -> task.state() == TaskState.COMPLETE && !isDirty(task));
    draft.put(Trials.movedTo(run, replace(draft, context, overlapping(rules)), mayComplete));
  }

  /** Puts a task of the current spec into the slot at once, in the place of any other. */
  void catchUp(Draft draft, DecisionContext context) {
    draft.put(replace(draft, context, Optional.empty()));
  }

  private Task replace(Draft draft, DecisionContext context, Optional<Task> kept) {
    wanted().stream()
        .filter(task -> !kept.equals(Optional.of(task)))
        .forEach(task -> stop(draft, context, task));
    return UpdatableSlots.newcomer(draft, context, service, place, attempts);
  }

  private static void stop(Draft draft, DecisionContext context, Task task) {
    draft.put(Stamps.desired(task, TaskState.SHUTDOWN, context));
  }
}
