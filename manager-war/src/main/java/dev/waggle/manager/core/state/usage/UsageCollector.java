package dev.waggle.manager.core.state.usage;

import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Table;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.OptionalLong;

/** Collects agents' usage samples and an hour of history. Confined to the control thread. */
public final class UsageCollector {
  /** The maximum number of services with a history, and likewise of nodes. */
  public static final int MAX_HISTORIES = 1_000;

  private static final long PERIOD_MILLIS = UsageReport.PERIOD.toMillis();
  private static final int KEPT_SAMPLES = 3;

  /** With more tasks than this, usage is summed only once per step of the history. */
  private static final int LARGE_SWARM_TASKS = 5_000;

  /** The share of tasks that a sum must cover. Less would look like a drop in load. */
  private static final double MIN_MEASURED = 0.9;

  private Table<NodeId, List<NodeSample>> samples = Table.empty();
  private Table<ServiceId, UsageHour> services = Table.empty();
  private Table<NodeId, UsageHour> nodes = Table.empty();
  private long dueMillis;

  public UsageSnapshot at(long nowMillis) {
    return new UsageSnapshot(nowMillis, samples, services, nodes);
  }

  /** Stores a node's report. Reports that come too often are dropped. */
  public void record(ClusterState state, NodeId node, UsageReport report, long nowMillis) {
    List<NodeSample> all = new ArrayList<>(samples.get(node).orElse(List.of()));
    if (!all.isEmpty()) {
      if (nowMillis - all.getFirst().atMillis() < PERIOD_MILLIS / 4) {
        return;
      }
      all.set(0, all.getFirst().autoscaledOnly(state));
    }
    all.add(0, NodeSample.of(state, node, report, nowMillis));
    samples = samples.with(node, all.stream().limit(KEPT_SAMPLES).toList());
  }

  /**
   * Extends the histories if that is due, and drops expired and removed entries. A manager that
   * leads again within the hour still has its earlier figures, with a gap.
   */
  public void tick(ClusterState state, long nowMillis) {
    if (nowMillis < dueMillis || (samples.isEmpty() && services.isEmpty() && nodes.isEmpty())) {
      return;
    }
    long period = state.tasks().size() > LARGE_SWARM_TASKS ? UsageHour.STEP_MILLIS : PERIOD_MILLIS;
    dueMillis = nowMillis - nowMillis % period + period;
    UsageSnapshot usage = at(nowMillis);
    samples = Table.empty();
    services = Table.empty();
    nodes = Table.empty();
    for (Node node : state.nodes()) {
      UsageHour hour =
          usage.nodeHours().get(node.id()).orElse(UsageHour.EMPTY).trimmedAt(nowMillis);
      NodeSample sample = usage.newest(node.id()).orElse(null);
      if (sample != null) {
        samples = samples.with(node.id(), usage.samples().get(node.id()).orElseThrow());
        hour = hour.plus(UsageHour.Point.of(nowMillis, sample.machine(), 0, sample.tasks().size()));
      }
      nodes = with(nodes, node.id(), hour);
    }
    for (Service service : state.services()) {
      UsageHour hour =
          usage.serviceHours().get(service.id()).orElse(UsageHour.EMPTY).trimmedAt(nowMillis);
      // Without samples this manager may be a follower, which does not record deployments.
      if (usage.samples().isEmpty() || service.bookkeeping().updateRun().isPresent()) {
        hour = hour.deployedAt(nowMillis + period);
      }
      services =
          with(services, service.id(), point(state, service, usage).map(hour::plus).orElse(hour));
    }
  }

  private static Optional<UsageHour.Point> point(
      ClusterState state, Service service, UsageSnapshot usage) {
    if (usage.samples().isEmpty()) {
      return Optional.empty();
    }
    List<Task> tasks = UsageSnapshot.running(state, state.tasksOf(service.id()));
    long expected =
        tasks.stream()
            .filter(task ->
                usage.nowMillis() - task.bookkeeping().runningSinceMillis()
                    > UsageSnapshot.FRESH_MILLIS)
            .count();
    LongSummaryStatistics cpu = usage.summary(tasks, Measure.CPU);
    LongSummaryStatistics memory = usage.summary(tasks, Measure.MEMORY);
    Use sum = new Use(sumIfCovered(cpu, expected), sumIfCovered(memory, expected));
    if (sum.equals(Use.UNKNOWN)) {
      return Optional.empty();
    }
    int count = (int) Math.max(cpu.getCount(), memory.getCount());
    return Optional.of(
        UsageHour.Point.of(usage.nowMillis(), sum, Math.max(0, memory.getMax()), count));
  }

  private static OptionalLong sumIfCovered(LongSummaryStatistics measured, long expected) {
    return measured.getCount() > 0 && measured.getCount() >= expected * MIN_MEASURED
        ? OptionalLong.of(measured.getSum())
        : OptionalLong.empty();
  }

  /** Adds chart marks for the deployments, scaling and restarts in a log entry. */
  public void onApplied(Applied entry) {
    long nowMillis = entry.state().clusterMillis();
    for (ClusterEvent event : entry.events()) {
      ChartEvent.of(entry.state(), event)
          .ifPresent(mark -> {
            services = withMark(services, mark.service(), mark, nowMillis);
            mark.node().ifPresent(node -> nodes = withMark(nodes, node, mark, nowMillis));
          });
    }
  }

  private static <K extends Comparable<K>> Table<K, UsageHour> withMark(
      Table<K, UsageHour> hours, K key, ChartEvent mark, long nowMillis) {
    return with(
        hours,
        key,
        hours.get(key).orElse(UsageHour.EMPTY).withMark(nowMillis, mark.cause(), mark.text()));
  }

  private static <K extends Comparable<K>> Table<K, UsageHour> with(
      Table<K, UsageHour> hours, K key, UsageHour hour) {
    return !hour.isEmpty() && (hours.size() < MAX_HISTORIES || hours.contains(key))
        ? hours.with(key, hour)
        : hours;
  }
}
