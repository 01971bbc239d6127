package dev.waggle.manager.core.reading.usage;

import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.usage.UsageAnswer;
import dev.waggle.model.usage.Use;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Chooses and sorts the rows that a {@link UsageQuery} asks for. */
public final class UsageView {
  private static final int MAX_CHARTS = 20;

  private UsageView() {}

  /** A service, node or task with its running tasks and sort key. */
  private record Ranked<T>(T object, String name, List<Task> tasks, long amount) {}

  /**
   * @param now the wall clock when the usage samples were read
   * @throws RejectedException 404 if none of the objects named in a parameter exists
   */
  public static UsageAnswer of(
      ClusterState state, UsageSnapshot usage, Instant now, UsageQuery query) {
    if (!query.stack().isEmpty() && !state.hasStack(query.stack())) {
      throw new RejectedException(Rejection.notFound("stack", query.stack()));
    }
    UsageRows rows = new UsageRows(state, new NodeChecks(state, _ -> true), usage, now);
    List<Node> chosen = resolve(query.nodes(), state.nodes(), name -> References.node(state, name));
    Set<NodeId> nodeIds = chosen.stream().map(Node::id).collect(Collectors.toSet());
    List<Ranked<Service>> services = new ArrayList<>();
    List<Ranked<Task>> tasks = new ArrayList<>();
    for (Service service :
        resolve(query.services(), state.services(), name -> References.service(state, name))) {
      if (!query.stack().isEmpty() && !service.stack().equals(Optional.of(query.stack()))) {
        continue;
      }
      List<Task> own =
          UsageSnapshot.running(state, state.tasksOf(service.id())).stream()
              .filter(task -> nodeIds.contains(task.nodeId().orElseThrow()))
              .toList();
      if (query.show().contains("services") && (query.nodes().isEmpty() || !own.isEmpty())) {
        services.add(new Ranked<>(service, service.name(), own, rank(query, rows.sum(own))));
      }
      if (query.show().contains("tasks")) {
        own.stream()
            .sorted(Comparator.comparingLong(Task::slot))
            .forEach(task ->
                tasks.add(
                    new Ranked<>(
                        task, service.name(), List.of(task), rank(query, usage.use(task)))));
      }
    }
    List<Ranked<Node>> nodes =
        query.show().contains("nodes")
            ? chosen.stream()
                .map(node ->
                    new Ranked<>(
                        node,
                        node.displayName(),
                        UsageSnapshot.running(state, state.tasksOn(node.id())),
                        rank(query, rows.machine(node))))
                .toList()
            : List.of();
    return new UsageAnswer(
        now,
        topRows(services, query, (row, chart) -> rows.service(row.object(), row.tasks(), chart)),
        Math.max(0, services.size() - query.limit()),
        topRows(nodes, query, (row, chart) -> rows.node(row.object(), row.tasks(), chart)),
        Math.max(0, nodes.size() - query.limit()),
        topRows(tasks, query, (row, _) -> rows.task(row.object())),
        Math.max(0, tasks.size() - query.limit()));
  }

  private static long rank(UsageQuery query, Use use) {
    return query.sort().map(measure -> measure.of(use).orElse(-1)).orElse(0L);
  }

  /** Resolves the names. Skips unknown ones unless all are: a page may list a removed object. */
  private static <T> List<T> resolve(
      List<String> names, Table<?, T> all, Function<String, Verdict<T>> find) {
    if (names.isEmpty()) {
      return all.stream().toList();
    }
    List<T> found =
        names.stream()
            .map(find)
            .filter(Verdict.Accepted.class::isInstance)
            .map(Verdict::orThrow)
            .distinct()
            .toList();
    return found.isEmpty() ? List.of(find.apply(names.getFirst()).orThrow()) : found;
  }

  private static <T, R> List<R> topRows(
      List<Ranked<T>> all, UsageQuery query, BiFunction<Ranked<T>, Boolean, R> row) {
    List<Ranked<T>> shown =
        all.stream()
            .sorted(
                Comparator.<Ranked<T>>comparingLong(one -> -one.amount())
                    .thenComparing(Ranked::name))
            .limit(query.limit())
            .toList();
    return IntStream.range(0, shown.size())
        .mapToObj(index ->
            row.apply(shown.get(index), index < MAX_CHARTS && query.show().contains("charts")))
        .toList();
  }
}
