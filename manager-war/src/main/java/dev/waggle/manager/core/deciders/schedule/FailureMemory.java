package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Where tasks of each spec have failed lately. The state keeps too few of them to tell that a node
 * never takes a service: one task of each slot, if the history is short. A new leader begins with
 * those that the state has, so it may try such a node again. Confined to the control thread.
 */
final class FailureMemory {
  private static final long WINDOW = Scheduler.FAILURE_WINDOW.toMillis();

  /** So many of one spec are told apart on a node; more say nothing new. */
  private static final int MOST = 32;

  private final Map<Spec, Map<NodeId, Failures>> failures = new HashMap<>();
  private final Set<ServiceId> read = new HashSet<>();
  private long sweptAtMillis;

  private record Spec(ServiceId service, long version) {}

  /** The tasks with the times at which they were known to have failed, the oldest first. */
  private static final class Failures extends LinkedHashMap<TaskId, Long> {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<TaskId, Long> eldest) {
      return size() > MOST;
    }

    private boolean isEmptyAfter(long beginMillis) {
      values().removeIf(millis -> millis <= beginMillis);
      return isEmpty();
    }
  }

  /** Takes in what has changed since the last round. */
  void observe(Draft draft, long nowMillis) {
    if (draft.isAboutEverything()) {
      read.clear();
    }
    if (nowMillis - sweptAtMillis > WINDOW) {
      sweptAtMillis = nowMillis;
      failures.values().forEach(nodes -> forgetOld(nodes, nowMillis));
      failures.values().removeIf(Map::isEmpty);
      read.removeIf(service -> !draft.state().services().contains(service));
    }
    draft.changedTasks().stream()
        .flatMap(id -> draft.state().tasks().get(id).stream())
        .forEach(task -> note(task, nowMillis));
  }

  /** Takes in the failures that the state has. Later ones come with the rounds. */
  void readOnce(ClusterState state, ServiceId service, long nowMillis) {
    if (read.add(service)) {
      state.tasksOf(service).forEach(task -> note(task, nowMillis));
    }
  }

  /** Remembers the task if it has failed lately. */
  private void note(Task task, long nowMillis) {
    long failedAt = task.bookkeeping().statusAppliedAtMillis();
    boolean isFailure =
        (task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED)
            && failedAt > nowMillis - WINDOW
            && !RestartRule.wasEvicted(task);
    if (isFailure && task.serviceId().isPresent() && task.nodeId().isPresent()) {
      failures
          .computeIfAbsent(
              new Spec(task.serviceId().get(), task.bookkeeping().specVersion()),
              spec -> new HashMap<>())
          .computeIfAbsent(task.nodeId().get(), node -> new Failures())
          .put(task.id(), failedAt);
    }
  }

  /** How many tasks of the spec have failed lately, by node. */
  Map<NodeId, Integer> of(Demand demand, long nowMillis) {
    Map<NodeId, Failures> nodes =
        failures.getOrDefault(new Spec(demand.service(), demand.specVersion()), Map.of());
    if (nodes.isEmpty()) {
      return Map.of();
    }
    forgetOld(nodes, nowMillis);
    Map<NodeId, Integer> counts = new HashMap<>();
    nodes.forEach((node, tasks) -> counts.put(node, tasks.size()));
    return counts;
  }

  private static void forgetOld(Map<NodeId, Failures> nodes, long nowMillis) {
    nodes.values().removeIf(tasks -> tasks.isEmptyAfter(nowMillis - WINDOW));
  }
}
