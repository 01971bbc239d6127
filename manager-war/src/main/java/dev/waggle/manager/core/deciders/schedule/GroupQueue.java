package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Task;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The tasks of one group that have no node yet. A node first gets those that prefer it. */
final class GroupQueue {
  private final List<WaitingTask> tasks;
  private final Map<NodeId, Deque<Integer>> preferring = new HashMap<>();
  private final Map<NodeId, Integer> affinities = new HashMap<>();
  private final BitSet placed = new BitSet();
  private int first;

  GroupQueue(List<WaitingTask> tasks, ReplacedTasks replaced) {
    this.tasks = tasks;
    for (int i = 0; i < tasks.size(); i++) {
      int index = i;
      Task task = tasks.get(i).task();
      replaced
          .preferredNode(task)
          .ifPresent(node -> preferring.computeIfAbsent(node, _ -> new ArrayDeque<>()).add(index));
      replaced.avoidedNode(task).ifPresent(node -> affinities.put(node, -1));
    }
    preferring.forEach((node, indexes) -> affinities.put(node, indexes.size()));
  }

  /** For each node, how many of the tasks prefer it; negative if they avoid it. */
  Map<NodeId, Integer> affinities() {
    return affinities;
  }

  boolean isEmpty() {
    return first == tasks.size();
  }

  /** Offers the node its next task. Returns whether it took the task. */
  boolean offer(NodeId node, Predicate<WaitingTask> attempt) {
    int index = nextFor(node);
    if (!attempt.test(tasks.get(index))) {
      return false;
    }
    placed.set(index);
    first = placed.nextClearBit(first);
    return true;
  }

  private int nextFor(NodeId node) {
    Deque<Integer> own = preferring.get(node);
    while (own != null && !own.isEmpty()) {
      int index = own.remove();
      if (!placed.get(index)) {
        return index;
      }
    }
    return first;
  }

  List<WaitingTask> unplaced() {
    return IntStream.range(first, tasks.size())
        .filter(i -> !placed.get(i))
        .mapToObj(tasks::get)
        .toList();
  }
}
