package dev.waggle.model.usage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What services, nodes and tasks use. Each list begins with the largest user. */
public record UsageAnswer(
    Instant at,
    List<ServiceUsage> services,
    int moreServices,
    List<NodeUsage> nodes,
    int moreNodes,
    List<TaskUsage> tasks,
    int moreTasks) {

  /**
   * The sums of its running tasks.
   *
   * @param measured how many of them have figures: the sums lack the others
   * @param autoscale its range, such as {@code 2-10}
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
   * The whole machine.
   *
   * @param ofTasks the part of it that the swarm's tasks use
   * @param missing why the node has no figures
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
