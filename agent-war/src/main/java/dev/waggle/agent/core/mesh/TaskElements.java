package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.Bag;
import dev.waggle.agent.core.network.CollectionDiff;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * The elements of a set or map of nftables that follow from the tasks of each load balancer.
 * Immutable. {@link #next} recomputes only the positions whose task has changed.
 */
final class TaskElements {
  static final TaskElements NONE =
      new TaskElements(Map.of(), new Bag<>(String::hashCode, Comparator.naturalOrder()), 0, 0);

  private final Map<String, Tasks> byService;
  private final Bag<String> elements;
  private final int count;
  private final long digest;

  /**
   * The tasks of one load balancer.
   *
   * @param elementsAt the elements for a position; must depend only on it, its task and the service
   */
  record Tasks(List<?> backends, IntFunction<List<String>> elementsAt) {
    private static final Tasks NONE = new Tasks(List.of(), _ -> List.of());
  }

  private TaskElements(Map<String, Tasks> byService, Bag<String> elements, int count, long digest) {
    this.byService = byService;
    this.elements = elements;
    this.count = count;
    this.digest = digest;
  }

  TaskElements next(Map<String, Tasks> services) {
    CollectionDiff<String> change = new CollectionDiff<>();
    services.forEach(
        (key, tasks) -> compare(byService.getOrDefault(key, Tasks.NONE), tasks, change));
    byService.forEach((key, tasks) -> {
      if (!services.containsKey(key)) {
        compare(tasks, Tasks.NONE, change);
      }
    });
    Bag<String> next = elements.changed(change);
    CollectionDiff<String> distinct = next.since(elements);
    return new TaskElements(
        services,
        next,
        count + distinct.added().size() - distinct.removed().size(),
        digest + digest(distinct.added()) - digest(distinct.removed()));
  }

  CollectionDiff<String> since(TaskElements before) {
    return elements.since(before.elements);
  }

  /** Returns the number of distinct elements. */
  int count() {
    return count;
  }

  /** Returns a hash of the elements that does not depend on the order of changes. */
  long digest() {
    return digest;
  }

  private static void compare(Tasks before, Tasks after, CollectionDiff<String> change) {
    List<?> old = before.backends();
    List<?> fresh = after.backends();
    if (Objects.equals(old, fresh)) {
      return;
    }
    int both = Math.min(old.size(), fresh.size());
    for (int i = 0; i < Math.max(old.size(), fresh.size()); i++) {
      if (i >= both || !Objects.equals(old.get(i), fresh.get(i))) {
        change.removed().addAll(i < old.size() ? before.elementsAt().apply(i) : List.of());
        change.added().addAll(i < fresh.size() ? after.elementsAt().apply(i) : List.of());
      }
    }
  }

  /** Not the plain sum of their hash codes, in which swapped targets would cancel out. */
  private static long digest(List<String> some) {
    long sum = 0;
    for (String element : some) {
      long mixed = element.hashCode() * 0x9e3779b97f4a7c15L;
      sum += (mixed ^ mixed >>> 32) * 0xbf58476d1ce4e5b9L;
    }
    return sum;
  }
}
