package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.reading.forecast.Moves.Move;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedChange;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedNode;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedService;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedWait;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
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
            .map(trace ->
                ServiceEffect.of(
                    trace,
                    withRequest,
                    baseline,
                    waiting.getOrDefault(trace.service().id(), List.of()),
                    waitingAnyway.getOrDefault(trace.service().id(), List.of())))
            .filter(
                effect -> effect.touchesTasks() || withRequest.isInRequest(effect.service().id()))
            .sorted(
                Comparator.comparingInt((ServiceEffect effect) -> -effect.waiting().size())
                    .thenComparingInt(effect -> -effect.lostTasks(withRequest.latest()))
                    .thenComparingInt(effect -> effect.trace().minRunning())
                    .thenComparing(effect -> effect.service().name()))
            .toList();
  }

  /**
   * Builds the plan.
   *
   * @param managers present only for a what-if, which cannot be applied
   * @param isReachable whether the node's agent answers the leader
   */
  public Plan plan(
      Instant at,
      String title,
      Changes changes,
      Optional<ManagersLeft> managers,
      Optional<Outage> outage,
      Predicate<NodeId> isReachable) {
    ClusterState initial = withRequest.initial();
    List<PlannedChange> rows = changes.rows();
    List<PlannedService> serviceRows =
        services.stream().map(effect -> effect.row(initial)).toList();
    List<PlannedNode> nodes = nodes();
    boolean empty = rows.isEmpty() && services.stream().noneMatch(ServiceEffect::touchesTasks);
    Summary summary = new Summary(this, changes, managers);
    return new Plan(
        initial.appliedIndex(),
        at,
        title,
        summary.sentences(),
        empty || managers.isPresent() ? "" : summary.action(),
        changes.has(Changes.REMOVE)
            || services.stream().anyMatch(s -> s.lostTasks(withRequest.latest()) > 0),
        empty,
        truncate(rows),
        rows.size(),
        startCount(),
        stopCount(),
        truncate(serviceRows),
        serviceRows.size(),
        truncate(nodes),
        nodes.size(),
        truncate(services.stream().flatMap(this::pendingRows).toList()),
        pendingCount(),
        isExact(),
        isExact() && withRequest.determinism().areNodesExact(),
        minRunning(),
        duration(),
        ending() == ForecastTrace.Ending.SETTLED,
        Warnings.of(this, isReachable),
        managers,
        outage,
        changes.versions());
  }

  private static <T> List<T> truncate(List<T> rows) {
    return rows.subList(0, Math.min(rows.size(), Plan.MAX_ROWS));
  }

  private List<PlannedNode> nodes() {
    Map<NodeId, Long> before = count(effect -> effect.trace().initialNodes().stream());
    Map<NodeId, Long> after = count(effect -> effect.trace().running().stream());
    Map<NodeId, Long> start = count(effect -> effect.starts().map(Move::node));
    Map<NodeId, Long> stop = count(effect -> effect.stops().map(Move::node));
    ClusterState initial = withRequest.initial();
    return Stream.of(withRequest.requestNodes(), start.keySet(), stop.keySet())
        .flatMap(Set::stream)
        .distinct()
        .map(id -> {
          int ran = before.getOrDefault(id, 0L).intValue();
          int others = withRequest.requestNodes().contains(id) ? runningAtFirst(id) - ran : 0;
          return new PlannedNode(
              initial.nodes().contains(id) ? id.value() : "",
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
    return row.id().isEmpty() || withRequest.requestNodes().contains(new NodeId(row.id()));
  }

  private Map<NodeId, Long> count(Function<ServiceEffect, Stream<NodeId>> nodes) {
    return services.stream()
        .flatMap(nodes)
        .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
  }

  private int runningAtFirst(NodeId node) {
    ClusterState initial = withRequest.initial();
    return (int)
        initial.tasksOn(node).stream().filter(t -> ServiceTrace.isRunning(initial, t)).count();
  }

  private String fateOf(NodeId node) {
    if (!withRequest.initial().nodes().contains(node)) {
      return "added";
    }
    return NodeConditions.isLost(withRequest.latest(), node) ? "lost" : "stays";
  }

  String nameOf(NodeId id) {
    return withRequest
        .initial()
        .nodes()
        .get(id)
        .or(() -> withRequest.latest().nodes().get(id))
        .map(Node::displayName)
        .orElse(id.value());
  }

  private Stream<PlannedWait> pendingRows(ServiceEffect effect) {
    Service service = effect.service();
    Map<String, List<Task>> byReason =
        effect.waiting().stream()
            .collect(
                Collectors.groupingBy(
                    task -> task.status().err().orElse("the scheduler has not placed it yet"),
                    TreeMap::new,
                    Collectors.toList()));
    return byReason.entrySet().stream()
        .map(group ->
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

  int startCount() {
    return (int) services.stream().flatMap(ServiceEffect::starts).count();
  }

  int stopCount() {
    return (int) services.stream().flatMap(ServiceEffect::stops).count();
  }

  int pendingCount() {
    return services.stream().mapToInt(effect -> effect.waiting().size()).sum();
  }

  /** Returns a lower bound of running tasks: all services may reach their minimum at once. */
  int minRunning() {
    return services.stream().mapToInt(effect -> effect.trace().minRunning()).sum();
  }

  Duration duration() {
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

  boolean hasBaselineActivity() {
    return baseline.services().stream().anyMatch(trace -> !trace.moves().isEmpty());
  }

  private boolean isExact() {
    return ending() == ForecastTrace.Ending.SETTLED
        && !hasBaselineActivity()
        && withRequest.determinism().areCountsExact();
  }
}
