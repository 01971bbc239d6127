package dev.waggle.manager.core.reading.monitor;

import dev.waggle.manager.core.reading.usage.LargestTasks;
import dev.waggle.manager.core.reading.usage.UsageQuery;
import dev.waggle.manager.core.reading.usage.UsageView;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.usage.UsageCollector;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.UsageAnswer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;

/** Resource usage metrics. Only the leader has them, and unknown values are omitted. */
public final class UsageMetrics {
  private static final double NANO = 1e9;

  private UsageMetrics() {}

  public static List<Metric> of(ClusterState state, UsageSnapshot figures) {
    UsageAnswer usage =
        UsageView.of(
            state,
            figures,
            Instant.EPOCH,
            new UsageQuery(
                List.of(),
                List.of(),
                "",
                List.of("services", "nodes"),
                Optional.of(Measure.MEMORY),
                UsageCollector.MAX_HISTORIES));
    Rows<UsageAnswer.ServiceUsage> services =
        new Rows<>(usage.services(), one -> Map.of("service", one.name()));
    Rows<UsageAnswer.NodeUsage> nodes = new Rows<>(usage.nodes(), UsageMetrics::labels);
    return List.of(
        services.gauge(
            "waggle_service_cpu_used_cores",
            "Processors that its tasks use.",
            one -> one.cpu().used()),
        services.gauge(
            "waggle_service_cpu_reserved_cores",
            "Processors that its running tasks reserve.",
            one -> one.cpu().reserved()),
        services.gauge(
            "waggle_service_cpu_limit_cores",
            "Processors that its running tasks may use.",
            one -> one.cpu().limit()),
        services.gauge(
            "waggle_service_memory_used_bytes",
            "Memory that its tasks use, without inactive file cache.",
            one -> one.memory().used()),
        services.gauge(
            "waggle_service_memory_reserved_bytes",
            "Memory that its running tasks reserve.",
            one -> one.memory().reserved()),
        services.gauge(
            "waggle_service_memory_limit_bytes",
            "Memory that its running tasks may use.",
            one -> one.memory().limit()),
        services.gauge(
            "waggle_service_tasks_unmeasured",
            "Running tasks that the figures lack.",
            one -> OptionalLong.of(one.running() - one.measured())),
        nodes.gauge(
            "waggle_node_cpu_used_cores",
            "Processors in use on the machine.",
            one -> one.cpu().used()),
        nodes.gauge(
            "waggle_node_cpu_cores", "Processors of the machine.", one -> one.cpu().limit()),
        nodes.gauge(
            "waggle_node_memory_used_bytes",
            "Memory in use on the machine.",
            one -> one.memory().used()),
        nodes.gauge(
            "waggle_node_memory_bytes", "Memory of the machine.", one -> one.memory().limit()),
        nodes.gauge(
            "waggle_node_tasks_memory_used_bytes",
            "Memory that the machine's tasks use.",
            one -> one.ofTasks().memoryBytes()),
        largestTasks(usage.nodes(), state, figures),
        nodes.gauge(
            "waggle_node_engine_disk_used_bytes",
            "Used space on the disk of the engine's data.",
            one -> one.disk().stream().mapToLong(DiskUse::usedBytes).findFirst()),
        nodes.gauge(
            "waggle_node_engine_disk_bytes",
            "Size of that disk.",
            one -> one.disk().stream().mapToLong(DiskUse::totalBytes).findFirst()));
  }

  /** Two nodes may have one name. */
  private static Map<String, String> labels(UsageAnswer.NodeUsage node) {
    return new TreeMap<>(Map.of("node", node.name(), "node_id", node.id()));
  }

  private static Metric largestTasks(
      List<UsageAnswer.NodeUsage> nodes, ClusterState state, UsageSnapshot figures) {
    List<Metric.Sample> samples = new ArrayList<>();
    for (UsageAnswer.NodeUsage node : nodes) {
      for (Map.Entry<String, Long> task : LargestTasks.on(new NodeId(node.id()), state, figures)) {
        Map<String, String> labels = labels(node);
        labels.put("task", task.getKey());
        samples.add(new Metric.Sample("", labels, task.getValue()));
      }
    }
    return Metric.gauge(
        "waggle_task_memory_used_bytes",
        "Memory that the largest tasks of each node use.",
        samples);
  }

  private record Rows<T>(List<T> all, Function<T, Map<String, String>> labels) {
    Metric gauge(String name, String help, Function<T, OptionalLong> value) {
      double unit = name.endsWith("_cores") ? NANO : 1;
      return Metric.gauge(
          name,
          help,
          all.stream()
              .flatMap(one ->
                  value.apply(one).stream()
                      .mapToObj(amount -> new Metric.Sample("", labels.apply(one), amount / unit)))
              .toList());
    }
  }
}
