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
 * Remembers on which nodes the tasks of each spec failed recently. With a short task history, the
 * state keeps too few to detect a node that always fails. A new leader starts from the state, so it
 * may try such a node again. Confined to the control thread.
 */
final class FailureMemory {
  private static final long WINDOW = Scheduler.FAILURE_WINDOW.toMillis();

  /** The most failures counted for one spec on one node; more add no information. */
  private static final int MAX = 32;

  private final Map<Spec, Map<NodeId, Failures>> failures = new HashMap<>();
  private final Set<ServiceId> loadedServices = new HashSet<>();
  private long sweptAtMillis;

  private record Spec(ServiceId service, long version) {}

  /** The tasks with the times at which they were known to have failed, the oldest first. */
  private static final class Failures extends LinkedHashMap<TaskId, Long> {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<TaskId, Long> eldest) {
      return size() > MAX;
    }

    private boolean isEmptyAfter(long beginMillis) {
      values().removeIf(millis -> millis <= beginMillis);
      return isEmpty();
    }
  }

  /** Records the failures since the last round, and drops expired ones. */
  void observe(Draft draft, long nowMillis) {
    if (draft.isFullCheck()) {
      loadedServices.clear();
    }
    if (nowMillis - sweptAtMillis > WINDOW) {
      sweptAtMillis = nowMillis;
      failures.values().forEach(nodes -> forgetOld(nodes, nowMillis));
      failures.values().removeIf(Map::isEmpty);
      loadedServices.removeIf(service -> !draft.state().services().contains(service));
    }
    draft.changedTasks().stream()
        .flatMap(id -> draft.state().tasks().get(id).stream())
        .forEach(task -> recordIfFailed(task, nowMillis));
  }

  /** Loads the service's failures from the state, once. {@link #observe} adds later ones. */
  void loadOnce(ClusterState state, ServiceId service, long nowMillis) {
    if (loadedServices.add(service)) {
      state.tasksOf(service).forEach(task -> recordIfFailed(task, nowMillis));
    }
  }

  private void recordIfFailed(Task task, long nowMillis) {
    long failedAt = task.bookkeeping().statusAppliedAtMillis();
    boolean isFailure =
        (task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED)
            && failedAt > nowMillis - WINDOW
            && !RestartRule.wasEvicted(task)
            && !Scheduler.lacksImage(task);
    if (isFailure && task.serviceId().isPresent() && task.nodeId().isPresent()) {
      failures
          .computeIfAbsent(
              new Spec(task.serviceId().get(), task.bookkeeping().specVersion()),
              _ -> new HashMap<>())
          .computeIfAbsent(task.nodeId().get(), _ -> new Failures())
          .put(task.id(), failedAt);
    }
  }

  /** How many tasks of the spec have failed lately, by node. */
  Map<NodeId, Integer> of(Requirements requirements, long nowMillis) {
    Map<NodeId, Failures> nodes =
        failures.getOrDefault(
            new Spec(requirements.service(), requirements.specVersion()), Map.of());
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
