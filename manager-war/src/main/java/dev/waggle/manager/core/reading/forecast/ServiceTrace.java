package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.orchestrator.UpdatableSlots;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.update.UpdateRules;
import dev.waggle.manager.core.reading.forecast.Moves.Move;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdatePhase;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.task.TaskState;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What happens to the tasks of one service in a simulation. A task counts as running from its
 * report until it is told to stop, or its node is lost.
 */
final class ServiceTrace {
  private final Map<TaskId, NodeId> running = new HashMap<>();
  private final ClusterState initial;
  private final List<NodeId> initialNodes;
  private final boolean beganStable;
  private final boolean hasFailedLately;
  private final Map<TaskSlot, Moves> moves = new HashMap<>();

  /** Running tasks of new slots. Nothing waits for their start, so the lower bound omits them. */
  private final Set<TaskId> newSlotTasks = new HashSet<>();

  private Service service;
  private int minRunning;
  private int starts;
  private long parallelism;

  ServiceTrace(ClusterState initial, Service service, long beginMillis) {
    this.initial = initial;
    this.service = service;
    List<Task> tasks = initial.tasksOf(service.id());
    tasks.stream()
        .filter(task -> isRunning(initial, task))
        .forEach(task -> running.put(task.id(), task.nodeId().orElseThrow()));
    beganStable =
        service.updatePhase() == UpdatePhase.NONE
            && tasks.stream().allMatch(ServiceTrace::isStable);
    long windowStart = beginMillis - Scheduler.FAILURE_WINDOW.toMillis();
    hasFailedLately =
        tasks.stream()
            .filter(task -> task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED)
            .anyMatch(task -> task.bookkeeping().statusAppliedAtMillis() > windowStart);
    initialNodes = List.copyOf(running.values());
    minRunning = running.size();
    parallelism = parallelismOf(service);
  }

  private static long parallelismOf(Service service) {
    UpdateRules rules = UpdateRules.of(service);
    long limit = Labels.maxUnavailable(service.spec()).orElse(Long.MAX_VALUE);
    boolean overlaps = rules.isStartFirst() && !service.policies().pinned();
    return overlaps ? rules.parallelism() : Math.min(limit, rules.parallelism());
  }

  static boolean isRunning(ClusterState state, Task task) {
    return task.state() == TaskState.RUNNING
        && DesiredState.isWanted(task)
        && task.nodeId().filter(node -> !NodeConditions.isLost(state, node)).isPresent();
  }

  /** Whether the task should run, but is not assigned to a node. */
  static boolean isPending(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED) && DesiredState.isWanted(task);
  }

  private static boolean isStable(Task task) {
    return !DesiredState.isWanted(task)
        || (task.state() == DesiredState.of(task) && task.runningMove().isEmpty())
        || (isPending(task) && task.status().err().isPresent());
  }

  void onChanged(Service next) {
    service = next;
    if (next.bookkeeping().updateRun().isPresent()) {
      parallelism = parallelismOf(next);
    }
  }

  /** Records a change of the task or its node. */
  void observe(ClusterState state, Task task, long nowMillis) {
    boolean isRunning = isRunning(state, task);
    if (isRunning == running.containsKey(task.id())) {
      return;
    }
    if (isRunning) {
      boolean isAwaited =
          task.bookkeeping().monitorPeriod().isPresent()
              || task.bookkeeping().move().isPresent()
              || !movesOf(task).stops().isEmpty();
      if (!isAwaited) {
        newSlotTasks.add(task.id());
      }
      start(task, task.nodeId().orElseThrow(), nowMillis);
    } else if (DesiredState.isJobDone(task)) {
      running.remove(task.id());
    } else {
      stop(task, nowMillis + IdealAgents.STOP_MILLIS);
    }
  }

  private void start(Task task, NodeId node, long doneMillis) {
    running.put(task.id(), node);
    movesOf(task).starts().add(new Move(node, task.bookkeeping().specVersion(), doneMillis));
    starts++;
  }

  private void stop(Task task, long doneMillis) {
    running.remove(task.id());
    newSlotTasks.remove(task.id());
    movesOf(task)
        .stops()
        .add(new Move(task.nodeId().orElseThrow(), task.bookkeeping().specVersion(), doneMillis));
  }

  private Moves movesOf(Task task) {
    return moves.computeIfAbsent(TaskSlot.of(service, task), _ -> Moves.none());
  }

  /** Called after the last change of a transaction. */
  void updateMinimum() {
    minRunning =
        service.spec().isJob() ? 0 : Math.min(minRunning, running.size() - newSlotTasks.size());
  }

  /** Returns the update's remaining steps, or 0 until {@code minSteps} steps were simulated. */
  long stepsToRepeat(int minSteps) {
    long slots = service.bookkeeping().updateRun().map(run -> run.slots().orElse(0)).orElse(0L);
    return starts / parallelism >= minSteps ? Math.max(0, slots - starts) / parallelism : 0;
  }

  /**
   * Estimates the rest of an unfinished simulation: tasks that have a node start, and a rolling
   * update replaces each outdated task that runs, on its node and at the update's pace.
   */
  void extrapolate(ClusterState state, long nowMillis) {
    if (!state.services().contains(service.id())) {
      return;
    }
    boolean isUpdating = service.updatePhase() == UpdatePhase.RUNNING;
    Set<TaskSlot> updatable =
        isUpdating ? UpdatableSlots.of(state, service, nowMillis).keySet() : Set.of();
    UpdateRules rules = UpdateRules.of(service);
    long duration = startTimes().usual() + (rules.isStartFirst() ? 0 : IdealAgents.STOP_MILLIS);
    long delay = Math.min(rules.delayMillis(), ForecastTrace.HORIZON_MILLIS);
    long replaced = 0;
    for (Map.Entry<TaskSlot, List<Task>> taskSlot :
        TaskSlot.group(state, service.id()).entrySet()) {
      List<Task> wanted =
          taskSlot.getValue().stream()
              .filter(task -> DesiredState.isWanted(task) && !task.state().isTerminal())
              .toList();
      List<Task> outdated =
          wanted.stream()
              .filter(
                  task -> updatable.contains(taskSlot.getKey()) && running.containsKey(task.id()))
              .filter(task -> TaskStaleness.isDirty(state, service, task))
              .toList();
      if (outdated.isEmpty() || outdated.size() < wanted.size()) {
        outdated.forEach(task -> stop(task, nowMillis + duration));
        wanted.stream()
            .filter(task -> task.state() != TaskState.RUNNING)
            .forEach(
                task -> nodeFor(task).ifPresent(node -> start(task, node, nowMillis + duration)));
      } else {
        long step = 1 + replaced++ / parallelismOf(service);
        long done = nowMillis + Math.min(step * (duration + delay), ForecastTrace.HORIZON_MILLIS);
        Task old = outdated.getFirst();
        outdated.forEach(task -> stop(task, done));
        Task.Bookkeeping fresh = Task.Bookkeeping.of(service.bookkeeping().specVersion(), done);
        start(old.withBookkeeping(fresh), old.nodeId().orElseThrow(), done);
      }
    }
  }

  /** Returns the task's node. For a pending replacement, returns the node of the old task. */
  private Optional<NodeId> nodeFor(Task task) {
    if (!isPending(task)) {
      return task.nodeId();
    }
    return task.bookkeeping().monitorPeriod().isPresent()
        ? movesOf(task).stops().stream().map(Move::node).findFirst()
        : Optional.empty();
  }

  /** Whether the task runs, or its start is extrapolated. */
  boolean countsAsRunning(Task task) {
    return running.containsKey(task.id());
  }

  StartTimes startTimes() {
    return StartTimes.of(initial, service);
  }

  boolean beganStable() {
    return beganStable;
  }

  /**
   * Whether tasks failed recently. The real scheduler then avoids nodes that it alone remembers.
   */
  boolean hasFailedLately() {
    return hasFailedLately;
  }

  /** Returns the service as last seen, even if it was removed. */
  Service service() {
    return service;
  }

  /** The node of each task that ran at first. */
  List<NodeId> initialNodes() {
    return initialNodes;
  }

  /** The node of each task that runs now. */
  Collection<NodeId> running() {
    return Collections.unmodifiableCollection(running.values());
  }

  Map<TaskSlot, Moves> moves() {
    return Collections.unmodifiableMap(moves);
  }

  /** Returns the parallelism of the service's last update or rollback. */
  long parallelism() {
    return parallelism;
  }

  int minRunning() {
    return minRunning;
  }
}
