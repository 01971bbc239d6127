package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.Impairment;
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
  public record Move(Task task, Node target) {}

  /**
   * @param path the node's branch on each spread level, each as a full path; the node is last
   */
  private record NodeEntry(NodeView view, List<List<String>> path, List<Task> tasks) {}

  public Balance(ClusterState state, Predicate<NodeId> takesTasks) {
    this.state = state;
    this.views =
        state.nodes().stream()
            .map(node -> new NodeView(state, node, takesTasks.test(node.id())))
            .toList();
  }

  /** Returns the best move among the movable tasks and the allowed target nodes. */
  public Optional<Move> of(RetainedSpec spec, Predicate<Task> mayMove, Predicate<NodeId> mayTake) {
    return of(spec, mayMove, mayTake, _ -> false);
  }

  /**
   * Returns the best move while the nodes in {@code isDeferred} must wait. Another node is used
   * instead only if it spreads the service equally well; otherwise the task would move twice.
   */
  public Optional<Move> of(
      RetainedSpec spec,
      Predicate<Task> mayMove,
      Predicate<NodeId> mayTake,
      Predicate<NodeId> isDeferred) {
    Requirements requirements = Requirements.of(state, spec);
    List<NodeEntry> entries = entries(requirements);
    Map<List<String>, Integer> counts = new HashMap<>();
    entries.forEach(entry ->
        entry.path.forEach(branch -> counts.merge(branch, entry.tasks.size(), Integer::sum)));
    Comparator<NodeEntry> bySpread = (one, other) -> compare(counts, one, other, 0);
    Comparator<NodeEntry> emptiest = bySpread.thenComparingLong(this::load);
    Predicate<NodeEntry> mustWait = entry -> isDeferred.test(entry.view.node().id());
    List<NodeEntry> sources =
        firstOfEachBranch(
            entries,
            emptiest.reversed(),
            entry ->
                ReadyFilter.takesTasks(entry.view.node(), entry.view.hasSession())
                    && entry.tasks.stream().anyMatch(mayMove));
    List<NodeEntry> targets =
        firstOfEachBranch(
            entries,
            bySpread.thenComparing(mustWait::test).thenComparingLong(this::load),
            entry ->
                mayTake.test(entry.view.node().id())
                    && !Impairment.lacksRoom(entry.view.node())
                    && Pipeline.refusal(entry.view, requirements).isEmpty());
    for (NodeEntry source : sources) {
      for (NodeEntry target : targets) {
        int order = compare(counts, target, source, 1);
        if (order < 0 || (order == 0 && 5 * load(target) < 4 * (load(source) - 1))) {
          Optional<Task> task =
              source.tasks.stream().filter(mayMove).max(Comparator.comparingLong(Task::slot));
          return task.isEmpty() || mustWait.test(target)
              ? Optional.empty()
              : Optional.of(new Move(task.get(), target.view.node()));
        }
      }
    }
    return Optional.empty();
  }

  private List<NodeEntry> entries(Requirements requirements) {
    Map<Optional<NodeId>, List<Task>> tasks =
        state.tasksOf(requirements.service()).stream()
            .filter(this::countsOnNode)
            .collect(Collectors.groupingBy(Task::nodeId));
    List<Function<Node, String>> levels =
        SpreadRanker.levels(requirements.placement().preferencesOrEmpty());
    List<NodeEntry> entries = new ArrayList<>();
    for (NodeView view : views) {
      List<String> values =
          Stream.concat(
                  levels.stream().map(level -> level.apply(view.node())),
                  Stream.of(view.node().key()))
              .toList();
      entries.add(
          new NodeEntry(
              view,
              IntStream.rangeClosed(1, values.size())
                  .mapToObj(end -> values.subList(0, end))
                  .toList(),
              tasks.getOrDefault(Optional.of(view.node().id()), List.of())));
    }
    return entries;
  }

  /** Compares task counts level by level, as if {@code other} had {@code offset} fewer tasks. */
  private static int compare(
      Map<List<String>, Integer> counts, NodeEntry one, NodeEntry other, int offset) {
    for (int level = 0; level < one.path.size(); level++) {
      List<String> ours = one.path.get(level);
      List<String> others = other.path.get(level);
      int order =
          Integer.compare(counts.getOrDefault(ours, 0), counts.getOrDefault(others, 0) - offset);
      if (order != 0 && !ours.equals(others)) {
        return order;
      }
    }
    return 0;
  }

  /** Returns the best node of each leaf branch. If no move helps there, none in the branch does. */
  private static List<NodeEntry> firstOfEachBranch(
      List<NodeEntry> entries, Comparator<NodeEntry> order, Predicate<NodeEntry> counts) {
    Map<List<List<String>>, NodeEntry> first = new LinkedHashMap<>();
    for (NodeEntry entry : entries) {
      List<List<String>> branch = entry.path.subList(0, entry.path.size() - 1);
      NodeEntry best = first.get(branch);
      if ((best == null || order.compare(entry, best) < 0) && counts.test(entry)) {
        first.put(branch, entry);
      }
    }
    return first.values().stream().sorted(order).toList();
  }

  private long load(NodeEntry entry) {
    return loads.computeIfAbsent(
        entry.view.node().id(),
        node ->
            state.tasksOn(node).stream()
                .filter(
                    task -> task.slot() > 0 && task.jobIteration().isEmpty() && countsOnNode(task))
                .count());
  }

  /** Whether the task adds to its node's load. One that is moving away no longer does. */
  private boolean countsOnNode(Task task) {
    return NodeView.isActive(task) && !state.isMovingAway(task);
  }
}
