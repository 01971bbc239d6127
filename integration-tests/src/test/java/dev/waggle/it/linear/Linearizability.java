package dev.waggle.it.linear;

import dev.waggle.it.linear.Response.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The search for an order of a group's calls that {@link ConfigModel} allows and that keeps every
 * call between its request and its response. Uses Wing and Gong's algorithm with memoization.
 */
public final class Linearizability {
  /** About 300 MB. A group that needs more is reported, never passed. */
  private static final int MAX_POINTS = 1_000_000;

  /**
   * A group for which no order was found.
   *
   * @param proven true if no order exists, false if the search gave up
   * @param explanation where the longest order ends, and the calls that cannot follow it
   */
  public record Anomaly(int group, boolean proven, String explanation) {}

  private record Point(BitSet placed, ConfigModel state) {}

  private final List<Call> calls;
  private final BitSet decided = new BitSet();

  private Linearizability(List<Call> group) {
    calls = group.stream().sorted(Comparator.comparingLong(Call::began)).toList();
    for (int i = 0; i < calls.size(); i++) {
      decided.set(i, calls.get(i).outcome().isDecided());
    }
  }

  /** Returns the anomalies; empty if the history is linearizable. */
  public static List<Anomaly> anomalies(List<Call> history) {
    return anomalies(history, MAX_POINTS);
  }

  static List<Anomaly> anomalies(List<Call> history, int maxPoints) {
    List<Anomaly> found = new ArrayList<>();
    history.stream()
        .filter(call -> call.outcome() != Outcome.FAILED)
        .collect(Collectors.groupingBy(Call::group, TreeMap::new, Collectors.toList()))
        .forEach((group, calls) ->
            new Linearizability(calls).search(group, maxPoints).ifPresent(found::add));
    return found;
  }

  private Optional<Anomaly> search(int group, int maxPoints) {
    Point furthest = new Point(new BitSet(), ConfigModel.EMPTY);
    Set<Point> seen = new HashSet<>();
    Deque<Point> open = new ArrayDeque<>(List.of(furthest));
    while (!open.isEmpty()) {
      Point point = open.pop();
      if (left(point) == 0) {
        return Optional.empty();
      }
      if (seen.size() > maxPoints) {
        return Optional.of(new Anomaly(group, false, explain(furthest)));
      }
      furthest = left(point) < left(furthest) ? point : furthest;
      successors(point).stream().filter(seen::add).forEach(open::push);
    }
    return Optional.of(new Anomaly(group, true, explain(furthest)));
  }

  /** Counts the calls still to be placed. A call of unknown outcome need not be placed. */
  private int left(Point point) {
    BitSet left = (BitSet) decided.clone();
    left.andNot(point.placed());
    return left.cardinality();
  }

  /** Returns the next search states, the most promising last. */
  private List<Point> successors(Point point) {
    List<Point> next = new ArrayList<>();
    for (int i : candidates(point)) {
      Call call = calls.get(i);
      Optional<ConfigModel> after = point.state().step(call.request(), call.response());
      if (after.isEmpty()) {
        continue;
      }
      BitSet placed = (BitSet) point.placed().clone();
      placed.set(i);
      if (!after.get().equals(point.state())) {
        next.add(new Point(placed, after.get()));
      } else if (decided.get(i)) {
        // Values are unique, so this call cannot change the state later either: place it now.
        return List.of(new Point(placed, point.state()));
      }
    }
    return next;
  }

  /** The calls that began before any other that is left has ended; the most urgent last. */
  private List<Integer> candidates(Point point) {
    List<Integer> candidates = new ArrayList<>();
    long deadline = Long.MAX_VALUE;
    for (int i = point.placed().nextClearBit(0);
        i < calls.size() && calls.get(i).began() <= deadline;
        i = point.placed().nextClearBit(i + 1)) {
      candidates.add(i);
      deadline = Math.min(deadline, calls.get(i).deadline());
    }
    candidates.sort(Comparator.comparingLong((Integer i) -> calls.get(i).deadline()).reversed());
    return candidates;
  }

  private String explain(Point point) {
    return "the longest order has %d of %d calls and ends in %s. One of these must follow:%s"
        .formatted(
            point.placed().cardinality(),
            calls.size(),
            new TreeMap<>(point.state().slots()),
            candidates(point).stream()
                .map(i -> "\n  " + calls.get(i))
                .collect(Collectors.joining()));
  }
}
