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
public final class UsageBook {
  /** The maximum number of services with a history, and likewise of nodes. */
  public static final int MAX_HOURS = 1_000;

  private static final long PERIOD_MILLIS = UsageReport.PERIOD.toMillis();
  private static final int KEPT_SAMPLES = 3;

  /** With more tasks than this, usage is summed only once per step of the history. */
  private static final int FEW_TASKS = 5_000;

  /** The share of tasks that a sum must cover. Less would look like a drop in load. */
  private static final double MIN_MEASURED = 0.9;

  private Table<NodeId, List<NodeSample>> samples = Table.empty();
  private Table<ServiceId, Hour> services = Table.empty();
  private Table<NodeId, Hour> nodes = Table.empty();
  private long dueMillis;

  public Figures at(long nowMillis) {
    return new Figures(nowMillis, samples, services, nodes);
  }

  /** Stores a node's report. Reports that come too often are dropped. */
  public void take(ClusterState state, NodeId node, UsageReport report, long nowMillis) {
    List<NodeSample> all = new ArrayList<>(samples.get(node).orElse(List.of()));
    if (!all.isEmpty()) {
      if (nowMillis - all.get(0).atMillis() < PERIOD_MILLIS / 4) {
        return;
      }
      all.set(0, all.get(0).aged(state));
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
    long period = state.tasks().size() > FEW_TASKS ? Hour.STEP_MILLIS : PERIOD_MILLIS;
    dueMillis = nowMillis - nowMillis % period + period;
    Figures known = at(nowMillis);
    samples = Table.empty();
    services = Table.empty();
    nodes = Table.empty();
    for (Node node : state.nodes()) {
      Hour hour = known.nodeHours().get(node.id()).orElse(Hour.EMPTY).until(nowMillis);
      NodeSample sample = known.newest(node.id()).orElse(null);
      if (sample != null) {
        samples = samples.with(node.id(), known.samples().get(node.id()).orElseThrow());
        hour = hour.plus(Hour.Point.of(nowMillis, sample.machine(), 0, sample.tasks().size()));
      }
      nodes = with(nodes, node.id(), hour);
    }
    for (Service service : state.services()) {
      Hour hour = known.serviceHours().get(service.id()).orElse(Hour.EMPTY).until(nowMillis);
      // Without samples this manager may be a follower, which does not record deployments.
      if (known.samples().isEmpty() || service.bookkeeping().updateRun().isPresent()) {
        hour = hour.deployedAt(nowMillis + period);
      }
      services =
          with(services, service.id(), point(state, service, known).map(hour::plus).orElse(hour));
    }
  }

  private static Optional<Hour.Point> point(ClusterState state, Service service, Figures known) {
    if (known.samples().isEmpty()) {
      return Optional.empty();
    }
    List<Task> tasks = Figures.running(state, state.tasksOf(service.id()));
    long due =
        tasks.stream()
            .filter(
                task ->
                    known.nowMillis() - task.bookkeeping().runningSinceMillis()
                        > Figures.FRESH_MILLIS)
            .count();
    LongSummaryStatistics cpu = known.summary(tasks, Measure.CPU);
    LongSummaryStatistics memory = known.summary(tasks, Measure.MEMORY);
    return Optional.of(new Use(whole(cpu, due), whole(memory, due)))
        .filter(sum -> !sum.equals(Use.UNKNOWN))
        .map(
            sum ->
                Hour.Point.of(
                    known.nowMillis(),
                    sum,
                    Math.max(0, memory.getMax()),
                    (int) Math.max(cpu.getCount(), memory.getCount())));
  }

  private static OptionalLong whole(LongSummaryStatistics measured, long due) {
    return measured.getCount() > 0 && measured.getCount() >= due * MIN_MEASURED
        ? OptionalLong.of(measured.getSum())
        : OptionalLong.empty();
  }

  /** Adds chart marks for the deployments, scaling and restarts in a log entry. */
  public void applied(Applied entry) {
    long nowMillis = entry.state().clusterMillis();
    for (ClusterEvent event : entry.events()) {
      ChartEvent.of(entry.state(), event)
          .ifPresent(
              seen -> {
                services = marked(services, seen.service(), seen, nowMillis);
                seen.node().ifPresent(node -> nodes = marked(nodes, node, seen, nowMillis));
              });
    }
  }

  private static <K extends Comparable<K>> Table<K, Hour> marked(
      Table<K, Hour> hours, K key, ChartEvent seen, long nowMillis) {
    return with(
        hours, key, hours.get(key).orElse(Hour.EMPTY).marked(nowMillis, seen.cause(), seen.text()));
  }

  private static <K extends Comparable<K>> Table<K, Hour> with(
      Table<K, Hour> hours, K key, Hour hour) {
    return !hour.isEmpty() && (hours.size() < MAX_HOURS || hours.contains(key))
        ? hours.with(key, hour)
        : hours;
  }
}
