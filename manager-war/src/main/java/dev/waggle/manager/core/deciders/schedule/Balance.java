package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds a move that would spread a service better, by the scheduler's filters and its order: first
 * the branches of the spread preferences, then the tasks of the service, then all replicated tasks.
 * Rebalancing terminates, because each move lowers the sum of the squared task counts on the first
 * level that it changes.
 */
public final class Balance {
  private final ClusterState state;
  private final List<NodeView> views;
  private final Map<NodeId, Long> loads = new HashMap<>();

  /** A task, and a better node for it. */
  public record Better(Task task, Node target) {}

  /**
   * @param path the node's branch on each spread level, each as a full path; the node is last
   */
  private record Spot(NodeView view, List<List<String>> path, List<Task> tasks) {}

  public Balance(ClusterState state, Predicate<NodeId> takesTasks) {
    this.state = state;
    this.views =
        state.nodes().stream()
            .map(node -> new NodeView(state, node, takesTasks.test(node.id())))
            .toList();
  }

  /** Returns the best move among the movable tasks and the allowed target nodes. */
  public Optional<Better> of(
      RetainedSpec spec, Predicate<Task> mayMove, Predicate<NodeId> mayTake) {
    return of(spec, mayMove, mayTake, any -> false);
  }

  /**
   * Returns the best move while the nodes in {@code notYet} must wait. Another node is used instead
   * only if it spreads the service equally well; otherwise the task would move twice.
   */
  public Optional<Better> of(
      RetainedSpec spec,
      Predicate<Task> mayMove,
      Predicate<NodeId> mayTake,
      Predicate<NodeId> notYet) {
    Demand demand = Demand.of(state, spec);
    List<Spot> spots = spots(demand);
    Map<List<String>, Integer> counts = new HashMap<>();
    spots.forEach(
        spot -> spot.path.forEach(branch -> counts.merge(branch, spot.tasks.size(), Integer::sum)));
    Comparator<Spot> bySpread = (one, other) -> compare(counts, one, other, 0);
    Comparator<Spot> emptiest = bySpread.thenComparingLong(this::load);
    Predicate<Spot> mustWait = spot -> notYet.test(spot.view.node().id());
    List<Spot> sources =
        firstOfEachBranch(
            spots,
            emptiest.reversed(),
            spot ->
                ReadyFilter.takesTasks(spot.view.node(), spot.view.hasSession())
                    && spot.tasks.stream().anyMatch(mayMove));
    List<Spot> targets =
        firstOfEachBranch(
            spots,
            bySpread.thenComparing(mustWait::test).thenComparingLong(this::load),
            spot ->
                mayTake.test(spot.view.node().id())
                    && Pipeline.refusal(spot.view, demand).isEmpty());
    for (Spot source : sources) {
      for (Spot target : targets) {
        int order = compare(counts, target, source, 1);
        if (order < 0 || (order == 0 && 5 * load(target) < 4 * (load(source) - 1))) {
          return source.tasks.stream()
              .filter(mayMove)
              .max(Comparator.comparingLong(Task::slot))
              .filter(any -> !mustWait.test(target))
              .map(task -> new Better(task, target.view.node()));
        }
      }
    }
    return Optional.empty();
  }

  private List<Spot> spots(Demand demand) {
    Map<Optional<NodeId>, List<Task>> tasks =
        state.tasksOf(demand.service()).stream()
            .filter(this::stays)
            .collect(Collectors.groupingBy(Task::nodeId));
    List<Function<Node, String>> levels =
        SpreadRanker.levels(demand.placement().preferencesOrEmpty());
    List<Spot> spots = new ArrayList<>();
    for (NodeView view : views) {
      List<String> values =
          Stream.concat(
                  levels.stream().map(level -> level.apply(view.node())),
                  Stream.of(view.node().key()))
              .toList();
      spots.add(
          new Spot(
              view,
              IntStream.rangeClosed(1, values.size())
                  .mapToObj(end -> values.subList(0, end))
                  .toList(),
              tasks.getOrDefault(Optional.of(view.node().id()), List.of())));
    }
    return spots;
  }

  /** Compares task counts level by level, as if {@code other} had {@code less} fewer tasks. */
  private static int compare(Map<List<String>, Integer> counts, Spot one, Spot other, int less) {
    for (int level = 0; level < one.path.size(); level++) {
      List<String> its = one.path.get(level);
      List<String> others = other.path.get(level);
      int order =
          Integer.compare(counts.getOrDefault(its, 0), counts.getOrDefault(others, 0) - less);
      if (order != 0 && !its.equals(others)) {
        return order;
      }
    }
    return 0;
  }

  /** Returns the best node of each leaf branch. If no move helps there, none in the branch does. */
  private static List<Spot> firstOfEachBranch(
      List<Spot> spots, Comparator<Spot> order, Predicate<Spot> counts) {
    Map<List<List<String>>, Spot> first = new LinkedHashMap<>();
    for (Spot spot : spots) {
      List<List<String>> branch = spot.path.subList(0, spot.path.size() - 1);
      Spot known = first.get(branch);
      if ((known == null || order.compare(spot, known) < 0) && counts.test(spot)) {
        first.put(branch, spot);
      }
    }
    return first.values().stream().sorted(order).toList();
  }

  private long load(Spot spot) {
    return loads.computeIfAbsent(
        spot.view.node().id(),
        node ->
            state.tasksOn(node).stream()
                .filter(task -> task.slot() > 0 && task.jobIteration().isEmpty() && stays(task))
                .count());
  }

  /** Whether the task adds to its node's load. One that is moving away no longer does. */
  private boolean stays(Task task) {
    return NodeView.isActive(task) && !state.isMovingAway(task);
  }
}
