package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.deciders.orchestrator.TaskDirt;
import dev.waggle.manager.core.deciders.orchestrator.UpdatableSlots;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.update.UpdateRules;
import dev.waggle.manager.core.reading.forecast.Moves.Move;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.manager.core.state.slot.Place;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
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
  private final List<NodeId> ranAtFirst;
  private final boolean beganAtRest;
  private final boolean hasFailedLately;
  private final Map<Place, Moves> moves = new HashMap<>();

  /** Running tasks of new slots. Nothing waits for their start, so the lower bound omits them. */
  private final Set<TaskId> extra = new HashSet<>();

  private Service service;
  private int fewest;
  private int starts;
  private long parallelism;

  ServiceTrace(ClusterState first, Service service, long beginMillis) {
    this.service = service;
    List<Task> tasks = first.tasksOf(service.id());
    tasks.stream()
        .filter(task -> runs(first, task))
        .forEach(task -> running.put(task.id(), task.nodeId().orElseThrow()));
    beganAtRest =
        service.bookkeeping().updateRun().isEmpty()
            && service.hold().isEmpty()
            && tasks.stream().allMatch(ServiceTrace::isAtRest);
    long lately = beginMillis - Scheduler.FAILURE_WINDOW.toMillis();
    hasFailedLately =
        tasks.stream()
            .filter(task -> task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED)
            .anyMatch(task -> task.bookkeeping().statusAppliedAtMillis() > lately);
    ranAtFirst = List.copyOf(running.values());
    fewest = running.size();
    parallelism = UpdateRules.of(service).parallelism();
  }

  static boolean runs(ClusterState state, Task task) {
    return task.state() == TaskState.RUNNING
        && DesiredState.isWanted(task)
        && task.nodeId().filter(node -> !NodeStanding.isLost(state, node)).isPresent();
  }

  /** Whether the task should run, but is not assigned to a node. */
  static boolean waits(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED) && DesiredState.isWanted(task);
  }

  private static boolean isAtRest(Task task) {
    return !DesiredState.isWanted(task)
        || (task.state() == DesiredState.of(task) && task.openMove().isEmpty())
        || (waits(task) && task.status().err().isPresent());
  }

  void changed(Service next) {
    service = next;
    if (next.bookkeeping().updateRun().isPresent()) {
      parallelism = UpdateRules.of(next).parallelism();
    }
  }

  /** Records a change of the task or its node. */
  void observe(ClusterState state, Task task, long nowMillis) {
    boolean runs = runs(state, task);
    if (runs == running.containsKey(task.id())) {
      return;
    }
    if (runs) {
      boolean isAwaited =
          task.bookkeeping().trial().isPresent()
              || task.bookkeeping().move().isPresent()
              || !at(task).stops().isEmpty();
      if (!isAwaited) {
        extra.add(task.id());
      }
      start(task, task.nodeId().orElseThrow(), nowMillis);
    } else if (DesiredState.isReached(task)) {
      running.remove(task.id());
    } else {
      stop(task, nowMillis + IdealAgents.STOP_MILLIS);
    }
  }

  private void start(Task task, NodeId node, long doneMillis) {
    running.put(task.id(), node);
    at(task).starts().add(new Move(node, task.bookkeeping().specVersion(), doneMillis));
    starts++;
  }

  private void stop(Task task, long doneMillis) {
    running.remove(task.id());
    extra.remove(task.id());
    at(task)
        .stops()
        .add(new Move(task.nodeId().orElseThrow(), task.bookkeeping().specVersion(), doneMillis));
  }

  private Moves at(Task task) {
    return moves.computeIfAbsent(Place.of(service, task), place -> Moves.none());
  }

  /** Called after the last change of a transaction. */
  void settled() {
    fewest = service.spec().isJob() ? 0 : Math.min(fewest, running.size() - extra.size());
  }

  /** Returns the update's remaining steps, or 0 until {@code shown} steps were simulated. */
  long stepsToRepeat(int shown) {
    long slots = service.bookkeeping().updateRun().map(run -> run.slots().orElse(0)).orElse(0L);
    return starts / parallelism >= shown ? Math.max(0, slots - starts) / parallelism : 0;
  }

  /**
   * Estimates the rest of an unfinished simulation: tasks that have a node start, and a rolling
   * update replaces each outdated task that runs, on its node and at the update's pace.
   */
  void extrapolate(ClusterState state, long nowMillis) {
    if (!state.services().contains(service.id())) {
      return;
    }
    boolean isUpdating = service.bookkeeping().updateRun().isPresent() && service.hold().isEmpty();
    Set<Place> updatable =
        isUpdating ? UpdatableSlots.of(state, service, nowMillis).keySet() : Set.of();
    UpdateRules rules = UpdateRules.of(service);
    long takes = IdealAgents.START_MILLIS + (rules.isStartFirst() ? 0 : IdealAgents.STOP_MILLIS);
    long delay = Math.min(rules.delayMillis(), ForecastTrace.HORIZON_MILLIS);
    long replaced = 0;
    for (Map.Entry<Place, List<Task>> place : Place.group(state, service.id()).entrySet()) {
      List<Task> wanted =
          place.getValue().stream()
              .filter(task -> DesiredState.isWanted(task) && !task.state().isTerminal())
              .toList();
      List<Task> outdated =
          wanted.stream()
              .filter(task -> updatable.contains(place.getKey()) && running.containsKey(task.id()))
              .filter(task -> TaskDirt.isDirty(state, service, task))
              .toList();
      if (outdated.isEmpty() || outdated.size() < wanted.size()) {
        outdated.forEach(task -> stop(task, nowMillis + takes));
        wanted.stream()
            .filter(task -> task.state() != TaskState.RUNNING)
            .forEach(task -> nodeFor(task).ifPresent(node -> start(task, node, nowMillis + takes)));
      } else {
        long step = 1 + replaced++ / rules.parallelism();
        long done = nowMillis + Math.min(step * (takes + delay), ForecastTrace.HORIZON_MILLIS);
        Task old = outdated.get(0);
        outdated.forEach(task -> stop(task, done));
        Task.Bookkeeping fresh = Task.Bookkeeping.of(service.bookkeeping().specVersion(), done);
        start(old.withBookkeeping(fresh), old.nodeId().orElseThrow(), done);
      }
    }
  }

  /** Returns the task's node. For a pending replacement, returns the node of the old task. */
  private Optional<NodeId> nodeFor(Task task) {
    if (!waits(task)) {
      return task.nodeId();
    }
    return task.bookkeeping().trial().isPresent()
        ? at(task).stops().stream().map(Move::node).findFirst()
        : Optional.empty();
  }

  /** Whether the task runs, or its start is extrapolated. */
  boolean countsAsRunning(Task task) {
    return running.containsKey(task.id());
  }

  boolean beganAtRest() {
    return beganAtRest;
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
  List<NodeId> ranAtFirst() {
    return ranAtFirst;
  }

  /** The node of each task that runs now. */
  Collection<NodeId> running() {
    return Collections.unmodifiableCollection(running.values());
  }

  Map<Place, Moves> moves() {
    return Collections.unmodifiableMap(moves);
  }

  /** Returns the parallelism of the service's last update or rollback. */
  long parallelism() {
    return parallelism;
  }

  int fewest() {
    return fewest;
  }
}
