package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.ServingRelease;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.restart.Workers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.MonitorPeriod;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.task.Reprieve;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The tasks that one update run created, and the results of their monitor periods. All is derived
 * from the tasks, so a new leader can continue. The reaper keeps them during the run.
 */
record MonitoredTasks(
    ClusterState state, Service service, UpdateRun run, List<Task> tasks, UpdateRules rules) {
  private static final Comparator<Task> BY_END =
      Comparator.<Task>comparingLong(
              task -> monitorPeriodOf(task).endedAtMillis().orElse(Long.MAX_VALUE))
          .thenComparing(Task::id);

  static MonitoredTasks of(ClusterState state, Service service, UpdateRun run) {
    List<Task> tasks =
        state.tasksOf(service.id()).stream().filter(task -> isIn(run, task)).toList();
    return new MonitoredTasks(state, service, run, tasks, UpdateRules.of(service));
  }

  static boolean isIn(UpdateRun run, Task task) {
    return task.bookkeeping()
        .monitorPeriod()
        .filter(monitorPeriod -> monitorPeriod.run() == run.number())
        .isPresent();
  }

  /** Whether the task, of whatever run, has neither run nor ended yet. */
  static boolean isUndecided(Task task) {
    return task.bookkeeping().monitorPeriod().filter(MonitorPeriod::isPending).isPresent()
        && !task.state().isTerminal()
        && !task.desiredState().isAfter(TaskState.RUNNING);
  }

  /** Returns the undecided tasks that match the current spec, also those of superseded runs. */
  static List<Task> undecided(ClusterState state, Service service) {
    return state.tasksOf(service.id()).stream()
        .filter(MonitoredTasks::isUndecided)
        .filter(task -> !TaskStaleness.isDirty(state, service, task))
        .toList();
  }

  boolean areAllDecided() {
    return undecided(state, service).isEmpty() && unhealthy().findAny().isEmpty();
  }

  /** Such a task may yet fail the run, which would otherwise spread the fault or end as good. */
  private Stream<Task> unhealthy() {
    return tasks.stream()
        .filter(task -> DesiredState.isWanted(task) && task.status().isUnhealthy());
  }

  /**
   * Returns how many slots count against the parallelism. An unschedulable task does not count
   * unless a healthy task was stopped for it.
   */
  long inFlight(long nowMillis) {
    Stream<Task> delayed =
        tasks.stream().filter(task -> delayEnd(task).orElse(nowMillis) > nowMillis);
    Stream<Task> starting =
        undecided(state, service).stream()
            .filter(task -> !isUnschedulable(task) || displacedHealthyTask(state, task));
    return Stream.concat(Stream.concat(starting, delayed), unhealthy())
        .map(task -> TaskSlot.of(service, task))
        .distinct()
        .count();
  }

  /** Returns the slots that may have their turn: none gives up a task for one that cannot run. */
  List<SlotUpdate> withoutSpared(List<SlotUpdate> waiting) {
    boolean isStalled = new ServingRelease(state, service).isOld();
    boolean lacksRoom =
        service.spec().isReplicated()
            && undecided(state, service).stream().anyMatch(MonitoredTasks::isUnschedulable);
    return waiting.stream()
        .filter(slot -> !((isStalled || slot.isMoving()) && slot.isRecovering(run)))
        .filter(slot -> !(lacksRoom && slot.stopsWithoutGain(rules)))
        .toList();
  }

  /** Returns the slots whose tasks the label {@code max-unavailable} lets stop together. */
  List<SlotUpdate> withinLimit(List<SlotUpdate> due) {
    Unavailability now = Unavailability.of(state, service).orElse(null);
    if (now == null) {
      return due;
    }
    List<SlotUpdate> admitted = new ArrayList<>();
    List<Task> stopping = List.of();
    for (SlotUpdate slot : due) {
      Optional<Task> kept = slot.overlapping(rules);
      List<Task> own =
          slot.wanted().stream()
              .filter(task -> !kept.equals(Optional.of(task)))
              .filter(task -> Unavailability.isAvailable(state, task))
              .toList();
      List<Task> together = Stream.concat(stopping.stream(), own.stream()).toList();
      if (now.allows(together)) {
        admitted.add(slot);
        stopping = together;
      }
    }
    return admitted;
  }

  private static boolean isUnschedulable(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED) && task.status().err().isPresent();
  }

  /**
   * Whether a task that could have kept running was stopped for this one. If the spec fits nowhere,
   * the update must not stop the next one, too.
   */
  private static boolean displacedHealthyTask(ClusterState state, Task task) {
    Optional<TaskId> stopped = task.bookkeeping().awaits();
    return stopped.isPresent()
        && stopped.flatMap(state.tasks()::get).filter(old -> wasForcedOff(state, old)).isEmpty();
  }

  private static boolean wasForcedOff(ClusterState state, Task task) {
    return RestartRule.wasEvicted(task)
        || task.nodeId().filter(node -> NodeConditions.losesTasks(state, node)).isPresent();
  }

  private static MonitorPeriod monitorPeriodOf(Task task) {
    return task.bookkeeping().monitorPeriod().orElseGet(() -> MonitorPeriod.of(0));
  }

  /** Records in the task's monitor period, of whichever run, that the task has started or ended. */
  static Task updated(Task task, long nowMillis) {
    Optional<MonitorPeriod> monitorPeriod = task.bookkeeping().monitorPeriod();
    if (monitorPeriod.isEmpty() || task.desiredState() == TaskState.REMOVE) {
      return task;
    }
    MonitorPeriod current = monitorPeriod.get();
    if (current.ranAtMillis().isEmpty()
        && isUndecided(task)
        && task.status().isConfirmedRunning()) {
      return withMonitorPeriod(task, current.withRanAtMillis(nowMillis));
    }
    // A reprieve must not carry a failure beyond the monitor period.
    long failedAt =
        task.bookkeeping()
            .reprieve()
            .map(Reprieve::sinceMillis)
            .orElse(task.bookkeeping().statusAppliedAtMillis());
    return current.endedAtMillis().isEmpty() && RestartRule.hasEndedByItself(task)
        ? withMonitorPeriod(task, current.withEndedAtMillis(failedAt))
        : task;
  }

  /** Starts a new monitor period of the task in this run. */
  static Task startMonitorPeriod(UpdateRun run, Task task) {
    return startMonitorPeriod(run, task, monitorPeriodOf(task).mayComplete().orElse(false));
  }

  static Task startMonitorPeriod(UpdateRun run, Task task, boolean mayComplete) {
    return withMonitorPeriod(
        task,
        MonitorPeriod.of(run.number())
            .withMayComplete(mayComplete ? Optional.of(true) : Optional.empty()));
  }

  /**
   * Whether the task completed as intended. The restart condition on-failure is not enough, since
   * servers use it too: a release that exits with 0 would take the whole service down.
   */
  static boolean isDone(ClusterState state, Task task) {
    return RestartRule.hasCompletedAsIntended(state, task)
        && (monitorPeriodOf(task).mayComplete().orElse(false)
            || RestartRule.conditionOf(state, task) == RestartCondition.NONE);
  }

  /** Removes the task's monitor period, so that no run counts it. */
  static Task withoutMonitorPeriod(Task task) {
    return task.withBookkeeping(task.bookkeeping().withMonitorPeriod(Optional.empty()));
  }

  private static Task withMonitorPeriod(Task task, MonitorPeriod monitorPeriod) {
    return task.withBookkeeping(task.bookkeeping().withMonitorPeriod(Optional.of(monitorPeriod)));
  }

  /** Returns when the update delay after this task ends, and frees its share of parallelism. */
  OptionalLong delayEnd(Task task) {
    return plus(decidedAt(task), rules.delayMillis());
  }

  /** When the task was known to run, or to have ended before it did. */
  private static OptionalLong decidedAt(Task task) {
    MonitorPeriod monitorPeriod = monitorPeriodOf(task);
    return monitorPeriod.ranAtMillis().isPresent()
        ? monitorPeriod.ranAtMillis()
        : monitorPeriod.endedAtMillis();
  }

  private static OptionalLong plus(OptionalLong instant, long millis) {
    return instant.isPresent() ? OptionalLong.of(instant.getAsLong() + millis) : instant;
  }

  /**
   * Returns when the last monitor period ends, counted from the run's start if it has no tasks.
   * Empty if the run has not begun, or an older release began it and no task has run or ended.
   */
  OptionalLong monitorEnd() {
    LongStream decided = tasks.stream().flatMapToLong(task -> decidedAt(task).stream());
    OptionalLong last = LongStream.concat(run.begunAtMillis().stream(), decided).max();
    return plus(last, rules.monitorMillis());
  }

  /** Returns the task whose failure exceeds the maximum failure ratio, if any. */
  Optional<Task> failureOverLimit(long slots) {
    Map<TaskSlot, Task> bySlot = new LinkedHashMap<>();
    long firstStart = firstStartMillis();
    tasks.stream()
        .filter(task -> hasFailed(task, firstStart))
        .sorted(BY_END)
        .forEach(task -> bySlot.putIfAbsent(TaskSlot.of(service, task), task));
    List<Task> failed = List.copyOf(bySlot.values());
    // In single precision, as Docker counts: 3 of 10 are not more than a ratio of 0.3.
    for (int count = 1; count <= failed.size(); count++) {
      if ((float) count / slots > (float) rules.maxFailureRatio()) {
        return Optional.of(failed.get(count - 1));
      }
    }
    return Optional.empty();
  }

  private boolean hasFailed(Task task, long firstStart) {
    MonitorPeriod monitorPeriod = monitorPeriodOf(task);
    return monitorPeriod.endedAtMillis().isPresent()
        && !isDone(state, task)
        && !Workers.hasFinishedRound(state, task)
        && monitorPeriod.endedAtMillis().getAsLong() - rules.monitorMillis()
            <= regularPassMillis(task, firstStart);
  }

  /** Returns how long the run's first task took to pass a regular check; 0 if none has. */
  private long firstStartMillis() {
    return tasks.stream()
        .filter(task -> monitorPeriodOf(task).ranAtMillis().isPresent())
        .min(Comparator.comparingLong(MonitoredTasks::ranAt))
        .map(first -> ranAt(first) - EarlyCheckRule.containerStartMillis(first))
        .orElse(0L);
  }

  /**
   * Estimates when the task would have run without early checks, which save an interval at most.
   */
  private long regularPassMillis(Task task, long firstStart) {
    long regular = EarlyCheckRule.containerStartMillis(task) + firstStart;
    long ranAt = ranAt(task);
    return regular <= ranAt
        ? ranAt
        : Math.min(regular, ranAt + EarlyCheckRule.intervalMillis(service));
  }

  private static long ranAt(Task task) {
    return monitorPeriodOf(task).ranAtMillis().orElse(Long.MAX_VALUE);
  }
}
