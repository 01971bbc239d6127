package dev.waggle.manager.core.reading.usage;

import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.usage.NodeSample;
import dev.waggle.manager.core.state.usage.UsageHour;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.Autoscale;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.UsageAnswer;
import dev.waggle.model.usage.UsageChart;
import dev.waggle.model.usage.UsageFigure;
import dev.waggle.model.usage.Use;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** Builds the resource usage row of a service, node or task. */
record UsageRows(ClusterState state, NodeChecks checks, UsageSnapshot usage, Instant now) {
  UsageAnswer.ServiceUsage service(Service service, List<Task> tasks, boolean withChart) {
    UsageHour hour = usage.serviceHours().get(service.id()).orElse(UsageHour.EMPTY);
    return new UsageAnswer.ServiceUsage(
        service.key(),
        service.name(),
        tasks.size(),
        measured(tasks),
        figure(tasks, Measure.CPU),
        figure(tasks, Measure.MEMORY),
        service.policies().autoscale().map(Autoscale::range),
        new Hints(
                state,
                checks,
                service,
                UsageSnapshot.running(state, state.tasksOf(service.id())),
                hour,
                usage)
            .all(),
        chart(hour, withChart));
  }

  UsageAnswer.NodeUsage node(Node node, List<Task> tasks, boolean withChart) {
    Optional<NodeSample> sample = usage.newest(node.id());
    Function<Measure, UsageFigure> figure =
        measure ->
            new UsageFigure(
                measure.of(machine(node)),
                figure(tasks, measure).reserved(),
                ifPositive(
                    sample
                        .map(report -> measure.of(report.size()).orElse(0))
                        .filter(size -> size > 0)
                        .orElse(measure.of(node.description().resources()))));
    return new UsageAnswer.NodeUsage(
        node.key(),
        node.displayName(),
        tasks.size(),
        measured(tasks),
        figure.apply(Measure.CPU),
        figure.apply(Measure.MEMORY),
        sample.isPresent() && tasks.isEmpty() ? Use.of(0, 0) : sum(tasks),
        sample.flatMap(NodeSample::disk),
        machine(node).equals(Use.UNKNOWN) ? Optional.of(whyMissing(node)) : Optional.empty(),
        chart(usage.nodeHours().get(node.id()).orElse(UsageHour.EMPTY), withChart));
  }

  UsageAnswer.TaskUsage task(Task task) {
    Node node = task.nodeId().flatMap(state.nodes()::get).orElseThrow();
    return new UsageAnswer.TaskUsage(
        task.key(),
        nameOf(state, task),
        task.serviceId().orElseThrow().value(),
        node.key(),
        node.displayName(),
        figure(List.of(task), Measure.CPU),
        figure(List.of(task), Measure.MEMORY));
  }

  static String nameOf(ClusterState state, Task task) {
    Node node = task.nodeId().flatMap(state.nodes()::get).orElseThrow();
    Service service = task.serviceId().flatMap(state.services()::get).orElseThrow();
    return service.name() + "." + (task.slot() > 0 ? task.slot() : node.displayName());
  }

  Use machine(Node node) {
    return usage.newest(node.id()).map(NodeSample::machine).orElse(Use.UNKNOWN);
  }

  Use sum(List<Task> tasks) {
    return Use.by(measure -> used(tasks, measure));
  }

  private OptionalLong used(List<Task> tasks, Measure measure) {
    LongSummaryStatistics summary = usage.summary(tasks, measure);
    return summary.getCount() == 0 ? OptionalLong.empty() : OptionalLong.of(summary.getSum());
  }

  /** Counts tasks with samples: the lower of CPU and memory, ignoring a measure that has none. */
  private int measured(List<Task> tasks) {
    return (int)
        Stream.of(Measure.values())
            .mapToLong(measure -> usage.summary(tasks, measure).getCount())
            .filter(count -> count > 0)
            .min()
            .orElse(0);
  }

  /** Each task has its own spec: an update may be under way. */
  private UsageFigure figure(List<Task> tasks, Measure measure) {
    List<TaskSpec> specs = tasks.stream().map(state::templateOf).toList();
    LongSummaryStatistics limits = specs.stream().mapToLong(measure::limit).summaryStatistics();
    return new UsageFigure(
        used(tasks, measure),
        ifPositive(specs.stream().mapToLong(measure::reservation).sum()),
        ifPositive(limits.getMin() > 0 ? limits.getSum() : 0));
  }

  private static OptionalLong ifPositive(long amount) {
    return amount > 0 ? OptionalLong.of(amount) : OptionalLong.empty();
  }

  private String whyMissing(Node node) {
    if (usage.newest(node.id()).isPresent()) {
      return "it cannot measure its engine's machine";
    }
    return node.status().state() == NodeState.DOWN
        ? "it is Down"
        : "this leader has no recent figures from it";
  }

  private Optional<UsageChart> chart(UsageHour hour, boolean wanted) {
    if (!wanted) {
      return Optional.empty();
    }
    return Optional.of(
        new UsageChart(
            UsageHour.STEP_MILLIS / 1_000,
            hour.points().stream()
                .map(point ->
                    new UsageChart.ChartPoint(
                        instant(point.atMillis()),
                        point.amount(Measure.CPU),
                        point.amount(Measure.MEMORY),
                        point.tasks()))
                .toList(),
            hour.marks().stream()
                .map(mark ->
                    new UsageChart.ChartMark(
                        instant(mark.atMillis()),
                        mark.cause().name().toLowerCase(Locale.ROOT),
                        mark.text() + (mark.more() == 0 ? "" : " (and " + mark.more() + " more)")))
                .toList()));
  }

  private Instant instant(long clusterMillis) {
    return now.minusMillis(usage.nowMillis() - clusterMillis).truncatedTo(ChronoUnit.SECONDS);
  }
}
