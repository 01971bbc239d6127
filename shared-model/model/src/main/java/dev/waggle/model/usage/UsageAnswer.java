package dev.waggle.model.usage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The resource usage of services, nodes and tasks. Each list has the highest usage first. */
public record UsageAnswer(
    Instant at,
    List<ServiceUsage> services,
    int moreServices,
    List<NodeUsage> nodes,
    int moreNodes,
    List<TaskUsage> tasks,
    int moreTasks) {

  /**
   * The total usage of a service's running tasks.
   *
   * @param measured how many tasks have samples; the totals omit the others
   * @param autoscale the autoscaling range, such as {@code 2-10}
   */
  public record ServiceUsage(
      String id,
      String name,
      int running,
      int measured,
      UsageFigure cpu,
      UsageFigure memory,
      Optional<String> autoscale,
      List<UsageHint> hints,
      Optional<UsageChart> chart) {}

  /**
   * The usage of a node's whole machine.
   *
   * @param ofTasks the part that the swarm's tasks use
   * @param missing why the node has no samples
   */
  public record NodeUsage(
      String id,
      String name,
      int running,
      int measured,
      UsageFigure cpu,
      UsageFigure memory,
      Use ofTasks,
      Optional<DiskUse> disk,
      Optional<String> missing,
      Optional<UsageChart> chart) {}

  /** A running task. */
  public record TaskUsage(
      String id,
      String name,
      String serviceId,
      String nodeId,
      String nodeName,
      UsageFigure cpu,
      UsageFigure memory) {}
}
