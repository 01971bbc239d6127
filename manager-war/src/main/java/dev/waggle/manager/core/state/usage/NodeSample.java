package dev.waggle.manager.core.state.usage;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node's usage report, without implausible values and other nodes' tasks.
 *
 * @param atMillis the cluster time of its arrival; the agent's clock is not used
 */
public record NodeSample(
    long atMillis, Use machine, Use size, Optional<DiskUse> disk, Map<TaskId, Use> tasks) {
  /** The largest plausible value: 17,000 CPUs or 16 TB. Sums of such values cannot overflow. */
  private static final long MAX = 1L << 44;

  static NodeSample of(ClusterState state, NodeId node, UsageReport report, long atMillis) {
    Map<TaskId, Use> nodeTasks = new HashMap<>();
    for (Task task : state.tasksOn(node)) {
      Use use = report.tasks().get(task.id());
      if (use != null) {
        nodeTasks.put(task.id(), plausible(use));
      }
    }
    return new NodeSample(
        atMillis,
        plausible(report.machine()),
        plausible(report.size()),
        report
            .disk()
            .filter(disk ->
                disk.usedBytes() >= 0
                    && disk.totalBytes() > 0
                    && disk.usedBytes() <= disk.totalBytes()),
        Map.copyOf(nodeTasks));
  }

  private static Use plausible(Use use) {
    return Use.by(measure -> {
      long amount = measure.of(use).orElse(-1);
      return amount >= 0 && amount <= MAX ? measure.of(use) : OptionalLong.empty();
    });
  }

  /** Keeps only autoscaled tasks, since only the autoscaler reads older samples. */
  NodeSample autoscaledOnly(ClusterState state) {
    Map<TaskId, Use> autoscaled = new HashMap<>(tasks);
    autoscaled
        .keySet()
        .removeIf(id ->
            state
                .tasks()
                .get(id)
                .flatMap(Task::serviceId)
                .flatMap(state.servicesWithPolicies()::get)
                .flatMap(service -> service.policies().autoscale())
                .isEmpty());
    return new NodeSample(atMillis, machine, size, disk, Map.copyOf(autoscaled));
  }

  Use use(Task task) {
    return tasks.getOrDefault(task.id(), Use.UNKNOWN);
  }
}
