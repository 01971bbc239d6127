package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.spec.service.PlacementPreference;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Offers nodes best first. Each spread preference is a level of a tree over the nodes, branched by
 * the values of a label; a task goes down to the branch with the fewest tasks of the service, and
 * there to the best node. So tasks, not nodes, are spread evenly on each level.
 */
public final class SpreadRanker {
  private static final String NODE_LABELS = "node.labels.";
  private static final String ENGINE_LABELS = "engine.labels.";

  private SpreadRanker() {}

  /**
   * The tree over the candidates. A preference for anything but a label is left out. Nodes without
   * disk space come last, whatever their branch.
   */
  static Branch rank(Collection<Candidate> candidates, List<PlacementPreference> preferences) {
    List<Function<Node, String>> levels = levels(preferences);
    Predicate<Candidate> lacksRoom = one -> Impairment.lacksRoom(one.view().node());
    if (candidates.stream().noneMatch(lacksRoom)) {
      return branch("", candidates, levels);
    }
    Branch last = branch("", candidates.stream().filter(lacksRoom).toList(), levels);
    last.tasks = Integer.MAX_VALUE;
    return new Fork(
        "",
        List.of(branch("", candidates.stream().filter(lacksRoom.negate()).toList(), levels), last));
  }

  static List<Function<Node, String>> levels(List<PlacementPreference> preferences) {
    return preferences.stream()
        .flatMap(preference -> preference.spread().stream())
        .flatMap(spread -> spread.spreadDescriptor().stream())
        .filter(SpreadRanker::isLabel)
        .map(SpreadRanker::valueOf)
        .toList();
  }

  private static Branch branch(
      String value, Collection<Candidate> candidates, List<Function<Node, String>> levels) {
    if (levels.isEmpty()) {
      return new Leaf(value, candidates);
    }
    SortedMap<String, List<Candidate>> byValue =
        candidates.stream()
            .collect(
                Collectors.groupingBy(
                    c -> levels.getFirst().apply(c.view().node()),
                    TreeMap::new,
                    Collectors.toList()));
    List<Function<Node, String>> below = levels.subList(1, levels.size());
    return new Fork(
        value,
        byValue.entrySet().stream()
            .map(entry -> branch(entry.getKey(), entry.getValue(), below))
            .toList());
  }

  /** Whether the spread descriptor names a node or engine label. */
  public static boolean isLabel(String descriptor) {
    return startsWith(descriptor, NODE_LABELS) || startsWith(descriptor, ENGINE_LABELS);
  }

  /** Returns a function that reads the label. Nodes without it form a branch of their own. */
  private static Function<Node, String> valueOf(String descriptor) {
    return startsWith(descriptor, NODE_LABELS)
        ? node -> label(node.spec().labelsOrEmpty(), descriptor, NODE_LABELS)
        : node -> label(node.description().engine().labelsOrEmpty(), descriptor, ENGINE_LABELS);
  }

  private static String label(Map<String, String> labels, String descriptor, String prefix) {
    return labels.getOrDefault(descriptor.substring(prefix.length()), "");
  }

  private static boolean startsWith(String descriptor, String prefix) {
    return descriptor.length() > prefix.length()
        && descriptor.regionMatches(true, 0, prefix, 0, prefix.length());
  }

  /** A subtree. Once it fails to place a task, it is skipped for the rest of the group. */
  abstract static sealed class Branch permits Leaf, Fork {
    static final Comparator<Branch> FEWEST_TASKS =
        Comparator.<Branch>comparingLong(branch -> branch.tasks)
            .thenComparingLong(branch -> -branch.affinity)
            .thenComparing(branch -> branch.value);

    private final String value;
    private long tasks;
    private long affinity;

    private Branch(String value, long tasks, long affinity) {
      this.value = value;
      this.tasks = tasks;
      this.affinity = affinity;
    }

    /**
     * Places one task.
     *
     * @param attempt tries a node and says whether the task is now on it
     * @return whether a node took it
     */
    final boolean place(Predicate<Candidate> attempt) {
      boolean placed = placeBelow(attempt);
      tasks += placed ? 1 : 0;
      affinity -= placed && affinity > 0 ? 1 : 0;
      return placed;
    }

    abstract boolean placeBelow(Predicate<Candidate> attempt);
  }

  private static final class Leaf extends Branch {
    private final PriorityQueue<Candidate> nodes = new PriorityQueue<>(Candidate.SPREAD);

    private Leaf(String value, Collection<Candidate> candidates) {
      super(
          value,
          candidates.stream().mapToLong(Candidate::tasksOfService).sum(),
          candidates.stream().mapToLong(Candidate::affinity).sum());
      nodes.addAll(candidates);
    }

    @Override
    boolean placeBelow(Predicate<Candidate> attempt) {
      while (!nodes.isEmpty()) {
        Candidate best = nodes.remove();
        if (attempt.test(best)) {
          best.countTask();
          return nodes.add(best);
        }
      }
      return false;
    }
  }

  private static final class Fork extends Branch {
    private final PriorityQueue<Branch> branches = new PriorityQueue<>(FEWEST_TASKS);

    private Fork(String value, List<Branch> below) {
      super(
          value,
          below.stream().mapToLong(branch -> branch.tasks).sum(),
          below.stream().mapToLong(branch -> branch.affinity).sum());
      branches.addAll(below);
    }

    @Override
    boolean placeBelow(Predicate<Candidate> attempt) {
      while (!branches.isEmpty()) {
        Branch emptiest = branches.remove();
        if (emptiest.place(attempt)) {
          return branches.add(emptiest);
        }
      }
      return false;
    }
  }
}
