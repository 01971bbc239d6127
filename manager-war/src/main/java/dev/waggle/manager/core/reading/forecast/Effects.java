package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.reading.forecast.Moves.Move;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedChange;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedNode;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedService;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedWait;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The effects of a request: the difference between simulations with and without it. */
public final class Effects {
  private static final int NAMED_TASKS = 5;

  private final ForecastTrace withRequest;
  private final ForecastTrace baseline;
  private final List<ServiceEffect> services;

  /**
   * Compares two simulations.
   *
   * @param baseline the simulation of the same services without the request
   */
  public Effects(ForecastTrace withRequest, ForecastTrace baseline) {
    this.withRequest = withRequest;
    this.baseline = baseline;
    Map<ServiceId, List<Task>> waiting = withRequest.waiting();
    Map<ServiceId, List<Task>> waitingAnyway = baseline.waiting();
    this.services =
        withRequest.services().stream()
            .map(
                trace ->
                    ServiceEffect.of(
                        trace,
                        withRequest,
                        baseline,
                        waiting.getOrDefault(trace.service().id(), List.of()),
                        waitingAnyway.getOrDefault(trace.service().id(), List.of())))
            .filter(effect -> effect.touchesTasks() || withRequest.names(effect.service().id()))
            .sorted(
                Comparator.comparingInt((ServiceEffect effect) -> -effect.waiting().size())
                    .thenComparingInt(effect -> -effect.lost(withRequest.last()))
                    .thenComparingInt(effect -> effect.trace().fewest())
                    .thenComparing(effect -> effect.service().name()))
            .toList();
  }

  /**
   * Builds the plan.
   *
   * @param managers present only for a what-if, which cannot be applied
   * @param answers whether the node's agent answers the leader
   */
  public Plan plan(
      Instant at,
      String title,
      Changes changes,
      Optional<ManagersLeft> managers,
      Predicate<NodeId> answers) {
    ClusterState first = withRequest.first();
    List<PlannedChange> rows = changes.rows();
    List<PlannedService> serviceRows = services.stream().map(effect -> effect.row(first)).toList();
    List<PlannedNode> nodes = nodes();
    boolean empty = rows.isEmpty() && services.stream().noneMatch(ServiceEffect::touchesTasks);
    Summary summary = new Summary(this, changes, managers);
    return new Plan(
        first.appliedIndex(),
        at,
        title,
        summary.sentences(),
        empty || managers.isPresent() ? "" : summary.action(),
        changes.has(Changes.REMOVE)
            || services.stream().anyMatch(s -> s.lost(withRequest.last()) > 0),
        empty,
        cut(rows),
        rows.size(),
        start(),
        stop(),
        cut(serviceRows),
        serviceRows.size(),
        cut(nodes),
        nodes.size(),
        cut(services.stream().flatMap(this::waits).toList()),
        waiting(),
        isExact(),
        isExact() && withRequest.determinism().areNodesExact(),
        fewest(),
        takes(),
        ending() == ForecastTrace.Ending.SETTLED,
        Warnings.of(this, answers),
        managers,
        changes.versions());
  }

  private static <T> List<T> cut(List<T> rows) {
    return rows.subList(0, Math.min(rows.size(), Plan.MAX_ROWS));
  }

  private List<PlannedNode> nodes() {
    Map<NodeId, Long> before = count(effect -> effect.trace().ranAtFirst().stream());
    Map<NodeId, Long> after = count(effect -> effect.trace().running().stream());
    Map<NodeId, Long> start = count(effect -> effect.starts().map(Move::node));
    Map<NodeId, Long> stop = count(effect -> effect.stops().map(Move::node));
    ClusterState first = withRequest.first();
    return Stream.of(withRequest.namedNodes(), start.keySet(), stop.keySet())
        .flatMap(Set::stream)
        .distinct()
        .map(
            id -> {
              int ran = before.getOrDefault(id, 0L).intValue();
              int others = withRequest.namedNodes().contains(id) ? runningAtFirst(id) - ran : 0;
              return new PlannedNode(
                  first.nodes().contains(id) ? id.value() : "",
                  nameOf(id),
                  others + ran,
                  others + after.getOrDefault(id, 0L).intValue(),
                  start.getOrDefault(id, 0L).intValue(),
                  stop.getOrDefault(id, 0L).intValue(),
                  fateOf(id));
            })
        // Nodes named in the request go first, so that truncation keeps them.
        .sorted(
            Comparator.comparing((PlannedNode row) -> !isNamed(row))
                .thenComparing(PlannedNode::name))
        .toList();
  }

  private boolean isNamed(PlannedNode row) {
    return row.id().isEmpty() || withRequest.namedNodes().contains(new NodeId(row.id()));
  }

  private Map<NodeId, Long> count(Function<ServiceEffect, Stream<NodeId>> nodes) {
    return services.stream()
        .flatMap(nodes)
        .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
  }

  private int runningAtFirst(NodeId node) {
    ClusterState first = withRequest.first();
    return (int) first.tasksOn(node).stream().filter(t -> ServiceTrace.runs(first, t)).count();
  }

  private String fateOf(NodeId node) {
    if (!withRequest.first().nodes().contains(node)) {
      return "added";
    }
    return NodeStanding.isLost(withRequest.last(), node) ? "lost" : "stays";
  }

  String nameOf(NodeId id) {
    return withRequest
        .first()
        .nodes()
        .get(id)
        .or(() -> withRequest.last().nodes().get(id))
        .map(Node::displayName)
        .orElse(id.value());
  }

  private Stream<PlannedWait> waits(ServiceEffect effect) {
    Service service = effect.service();
    Map<String, List<Task>> byReason =
        effect.waiting().stream()
            .collect(
                Collectors.groupingBy(
                    task -> task.status().err().orElse("the scheduler has not placed it yet"),
                    TreeMap::new,
                    Collectors.toList()));
    return byReason.entrySet().stream()
        .map(
            group ->
                new PlannedWait(
                    service.name(),
                    group.getValue().size(),
                    group.getValue().stream()
                        .limit(NAMED_TASKS)
                        .map(task -> task.nodeId().map(this::nameOf).orElse("" + task.slot()))
                        .map(place -> service.name() + "." + place)
                        .toList(),
                    group.getKey(),
                    "%s of %s would be pending: %s."
                        .formatted(
                            Words.count(group.getValue().size(), "task"),
                            service.name(),
                            group.getKey())));
  }

  ForecastTrace withRequest() {
    return withRequest;
  }

  List<ServiceEffect> services() {
    return services;
  }

  int start() {
    return (int) services.stream().flatMap(ServiceEffect::starts).count();
  }

  int stop() {
    return (int) services.stream().flatMap(ServiceEffect::stops).count();
  }

  int waiting() {
    return services.stream().mapToInt(effect -> effect.waiting().size()).sum();
  }

  /** Returns a lower bound of running tasks: all services may reach their minimum at once. */
  int fewest() {
    return services.stream().mapToInt(effect -> effect.trace().fewest()).sum();
  }

  Duration takes() {
    long last =
        services.stream()
            .flatMap(effect -> Stream.concat(effect.starts(), effect.stops()))
            .mapToLong(Move::doneMillis)
            .max()
            .orElse(withRequest.beginMillis());
    return Duration.ofMillis(
        Math.min(last - withRequest.beginMillis(), ForecastTrace.HORIZON_MILLIS));
  }

  /** Returns the worse ending of both simulations: an incomplete baseline also skews results. */
  ForecastTrace.Ending ending() {
    return Collections.max(List.of(withRequest.ending(), baseline.ending()));
  }

  boolean isBusy() {
    return baseline.services().stream().anyMatch(trace -> !trace.moves().isEmpty());
  }

  private boolean isExact() {
    return ending() == ForecastTrace.Ending.SETTLED
        && !isBusy()
        && withRequest.determinism().areCountsExact();
  }
}
