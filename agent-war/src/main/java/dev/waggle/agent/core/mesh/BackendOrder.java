package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.CollectionDiff;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The order in which the tasks of a service take connections. Each position is an element of the
 * kernel's map, so in a large service a task keeps its position while others come and go.
 */
final class BackendOrder {
  /** Services with at most this many tasks are simply sorted again. */
  static final int MAX_SORTED = 64;

  private BackendOrder() {}

  /**
   * @param machine rotates the order, so that machines do not all start with the same task
   * @throws IllegalArgumentException if a removed task is not in the list
   */
  static <T> List<T> applyDiff(
      List<T> current, CollectionDiff<T> change, Comparator<T> order, int machine) {
    CollectionDiff<T> net = change.net(order);
    if (net.isEmpty()) {
      return current;
    }
    List<T> backends = new ArrayList<>(current);
    List<Integer> free = positions(backends, net.removed());
    int reused = Math.min(free.size(), net.added().size());
    for (int i = 0; i < reused; i++) {
      backends.set(free.get(i), net.added().get(i));
    }
    backends.addAll(net.added().subList(reused, net.added().size()));
    for (int i = free.size() - 1; i >= reused; i--) {
      backends.set(free.get(i), backends.getLast());
      backends.removeLast();
    }
    if (backends.size() <= MAX_SORTED || current.size() <= MAX_SORTED) {
      backends.sort(order);
      Collections.rotate(backends, machine);
    }
    return Collections.unmodifiableList(backends);
  }

  private static <T> List<Integer> positions(List<T> backends, List<T> tasks) {
    Map<T, Integer> remaining = new HashMap<>();
    tasks.forEach(task -> remaining.merge(task, 1, Integer::sum));
    List<Integer> found = new ArrayList<>();
    for (int i = 0; i < backends.size() && !remaining.isEmpty(); i++) {
      T task = backends.get(i);
      if (remaining.containsKey(task)) {
        remaining.merge(task, -1, Integer::sum);
        remaining.remove(task, 0);
        found.add(i);
      }
    }
    if (!remaining.isEmpty()) {
      throw new IllegalArgumentException("not in the load balancer: " + remaining.keySet());
    }
    return found;
  }
}
