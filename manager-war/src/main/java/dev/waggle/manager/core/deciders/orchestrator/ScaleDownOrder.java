package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Chooses the slots to remove when scaling down. Slots that are not running or are between two
 * tasks go first, then those on the nodes with the most replicas, then the highest numbers.
 */
final class ScaleDownOrder {
  private static final int LAST = Integer.MAX_VALUE;

  private ScaleDownOrder() {}

  /** Returns the slot numbers, ordered so that scaling down removes from the end. */
  static List<Long> of(SortedMap<Long, List<Task>> slots) {
    List<Map.Entry<Long, List<Task>>> runningFirst =
        slots.entrySet().stream()
            .sorted(Comparator.comparing(slot -> !isRunning(slot.getValue())))
            .toList();
    Map<NodeId, Integer> countByNode = new TreeMap<>();
    List<Ranked> ranked = new ArrayList<>();
    for (Map.Entry<Long, List<Task>> slot : runningFirst) {
      int rank =
          soleNode(slot.getValue()).map(n -> countByNode.merge(n, 1, Integer::sum)).orElse(LAST);
      ranked.add(new Ranked(slot.getKey(), rank));
    }
    return ranked.stream().sorted(Comparator.comparing(Ranked::rank)).map(Ranked::slot).toList();
  }

  /** Like {@link #of}, but keeps running slots at the cost of the spread: others may never run. */
  static List<Long> runningFirst(SortedMap<Long, List<Task>> slots) {
    return of(slots).stream()
        .sorted(Comparator.comparing(slot -> !isRunning(slots.getOrDefault(slot, List.of()))))
        .toList();
  }

  /** A slot and its rank on its node. Slots without exactly one assigned task rank last. */
  private record Ranked(long slot, int rank) {}

  private static boolean isRunning(List<Task> slot) {
    return slot.stream().anyMatch(task -> task.status().isServing());
  }

  private static Optional<NodeId> soleNode(List<Task> slot) {
    return slot.size() == 1 ? slot.getFirst().nodeId() : Optional.empty();
  }
}
