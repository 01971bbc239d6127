package dev.waggle.agent.core.network;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The difference between two collections. An item that is there twice counts twice. */
public record CollectionDiff<T>(List<T> removed, List<T> added) {
  /** Creates an empty, mutable diff. */
  public CollectionDiff() {
    this(new ArrayList<>(), new ArrayList<>());
  }

  /**
   * Diffs two lists sorted by {@code order}. Fast where they share objects. Unsorted lists give a
   * larger diff, but still a correct one.
   *
   * @param stale matches items to report as removed and added although they are unchanged
   */
  public static <T> CollectionDiff<T> between(
      List<T> before, List<T> after, Comparator<? super T> order, Predicate<? super T> stale) {
    CollectionDiff<T> change = new CollectionDiff<>();
    int oldIndex = 0;
    int newIndex = 0;
    while (oldIndex < before.size() && newIndex < after.size()) {
      T oldItem = before.get(oldIndex);
      T newItem = after.get(newIndex);
      if (Objects.equals(oldItem, newItem) && !stale.test(newItem)) {
        oldIndex++;
        newIndex++;
        continue;
      }
      int side = order.compare(oldItem, newItem);
      if (side <= 0) {
        change.removed.add(oldItem);
        oldIndex++;
      }
      if (side >= 0) {
        change.added.add(newItem);
        newIndex++;
      }
    }
    change.removed.addAll(before.subList(oldIndex, before.size()));
    change.added.addAll(after.subList(newIndex, after.size()));
    return change;
  }

  public static <T> CollectionDiff<T> between(
      List<T> before, List<T> after, Comparator<? super T> order) {
    return between(before, after, order, _ -> false);
  }

  public boolean isEmpty() {
    return removed.isEmpty() && added.isEmpty();
  }

  /** Returns the removed and the added items. */
  public Stream<T> items() {
    return Stream.concat(removed.stream(), added.stream());
  }

  /** Returns a sorted diff without the items that are both removed and added. */
  public CollectionDiff<T> net(Comparator<? super T> order) {
    return between(sorted(removed, order), sorted(added, order), order);
  }

  /**
   * Returns the sorted list with this diff applied.
   *
   * @param order under which only equal items tie
   * @throws IllegalArgumentException if the list lacks a removed item
   */
  public List<T> applyTo(List<T> sorted, Comparator<? super T> order) {
    CollectionDiff<T> net = net(order);
    if (net.isEmpty()) {
      return sorted;
    }
    List<T> kept = new ArrayList<>(sorted.size());
    int next = 0;
    for (T item : net.removed) {
      int at = firstFrom(sorted, next, one -> order.compare(one, item) >= 0);
      if (at == sorted.size() || !sorted.get(at).equals(item)) {
        throw new IllegalArgumentException("not in the list: " + item);
      }
      kept.addAll(sorted.subList(next, at));
      next = at + 1;
    }
    kept.addAll(sorted.subList(next, sorted.size()));
    List<T> all = new ArrayList<>(kept.size() + net.added.size());
    next = 0;
    for (T item : net.added) {
      int at = firstFrom(kept, next, one -> order.compare(one, item) >= 0);
      all.addAll(kept.subList(next, at));
      all.add(item);
      next = at;
    }
    all.addAll(kept.subList(next, kept.size()));
    return Collections.unmodifiableList(all);
  }

  /** Binary search for the first index from {@code low} that matches. All later ones must, too. */
  static <T> int firstFrom(List<T> sorted, int low, Predicate<T> matches) {
    int from = low;
    int to = sorted.size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (matches.test(sorted.get(middle))) {
        to = middle;
      } else {
        from = middle + 1;
      }
    }
    return from;
  }

  private static <T> List<T> sorted(List<T> items, Comparator<? super T> order) {
    List<T> sorted = new ArrayList<>(items);
    sorted.sort(order);
    return sorted;
  }
}
