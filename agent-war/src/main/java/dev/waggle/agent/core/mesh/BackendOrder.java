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
  static final int FEW = 64;

  private BackendOrder() {}

  /**
   * @param machine rotates the order, so that machines do not all start with the same task
   * @throws IllegalArgumentException if a removed task is not in the list
   */
  static <T> List<T> changed(
      List<T> held, CollectionDiff<T> change, Comparator<T> order, int machine) {
    CollectionDiff<T> net = change.net(order);
    if (net.isEmpty()) {
      return held;
    }
    List<T> turns = new ArrayList<>(held);
    List<Integer> free = positions(turns, net.removed());
    int reused = Math.min(free.size(), net.added().size());
    for (int i = 0; i < reused; i++) {
      turns.set(free.get(i), net.added().get(i));
    }
    turns.addAll(net.added().subList(reused, net.added().size()));
    for (int i = free.size() - 1; i >= reused; i--) {
      turns.set(free.get(i), turns.get(turns.size() - 1));
      turns.remove(turns.size() - 1);
    }
    if (turns.size() <= FEW || held.size() <= FEW) {
      turns.sort(order);
      Collections.rotate(turns, machine);
    }
    return Collections.unmodifiableList(turns);
  }

  private static <T> List<Integer> positions(List<T> turns, List<T> tasks) {
    Map<T, Integer> left = new HashMap<>();
    tasks.forEach(task -> left.merge(task, 1, Integer::sum));
    List<Integer> found = new ArrayList<>();
    for (int i = 0; i < turns.size() && !left.isEmpty(); i++) {
      T task = turns.get(i);
      if (left.containsKey(task)) {
        left.merge(task, -1, Integer::sum);
        left.remove(task, 0);
        found.add(i);
      }
    }
    if (!left.isEmpty()) {
      throw new IllegalArgumentException("not in the load balancer: " + left.keySet());
    }
    return found;
  }
}
