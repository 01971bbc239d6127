package dev.waggle.manager.core.state.usage;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.Use;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A snapshot of the leader's resource usage data. Immutable, so any thread may read it.
 *
 * @param nowMillis cluster time
 * @param samples of each node, the newest first
 */
public record UsageSnapshot(
    long nowMillis,
    Table<NodeId, List<NodeSample>> samples,
    Table<ServiceId, UsageHour> serviceHours,
    Table<NodeId, UsageHour> nodeHours) {
  public static final UsageSnapshot NONE =
      new UsageSnapshot(0, Table.empty(), Table.empty(), Table.empty());

  /** A sample older than this counts as missing. */
  public static final long FRESH_MILLIS = 30_000;

  public UsageSnapshot at(long millis) {
    return new UsageSnapshot(millis, samples, serviceHours, nodeHours);
  }

  public Optional<NodeSample> newest(NodeId node) {
    return samples.get(node).map(all -> all.getFirst()).filter(this::isFresh);
  }

  public Use use(Task task) {
    return task.nodeId().flatMap(this::newest).map(sample -> sample.use(task)).orElse(Use.UNKNOWN);
  }

  /** The mean of an autoscaled task's fresh samples since {@code sinceMillis}. */
  public OptionalDouble mean(Task task, Measure measure, long sinceMillis) {
    return task.nodeId().flatMap(samples::get).orElse(List.of()).stream()
        .filter(sample -> isFresh(sample) && sample.atMillis() >= sinceMillis)
        .flatMapToLong(sample -> measure.of(sample.use(task)).stream())
        .average();
  }

  /** Summarizes the measure over the tasks that have a sample. */
  public LongSummaryStatistics summary(List<Task> tasks, Measure measure) {
    LongSummaryStatistics summary = new LongSummaryStatistics();
    tasks.forEach(task -> measure.of(use(task)).ifPresent(summary));
    return summary;
  }

  /** Returns the running tasks, except those on lost nodes, whose state is stale. */
  public static List<Task> running(ClusterState state, List<Task> tasks) {
    return tasks.stream()
        .filter(task -> task.state() == TaskState.RUNNING && task.serviceId().isPresent())
        .filter(
            task -> task.nodeId().filter(node -> !NodeConditions.isLost(state, node)).isPresent())
        .toList();
  }

  private boolean isFresh(NodeSample sample) {
    return nowMillis - sample.atMillis() < FRESH_MILLIS;
  }
}
