package dev.waggle.agent.core.session;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongBinaryOperator;

/**
 * Picks the manager to try next, in this order.
 *
 * <pre>
 * after a redirect   the leader that it names, then that leader through the manager that named it
 * then, of all       the one whose session ended cleanly: it is known to be up
 *                    the node's own manager: it knows the leader as soon as there is one
 *                    the others, in an order that differs from node to node
 *                    the one whose session broke: its machine may be off
 * </pre>
 *
 * Confined to the thread of its owner.
 */
final class ManagerPicker {
  private final LongBinaryOperator random;
  private final List<LeaderRoute> queue = new ArrayList<>();
  private Optional<ManagerAddress> lastGood = Optional.empty();
  private Optional<ManagerAddress> lastBroken = Optional.empty();

  /**
   * @param random returns a number from its first argument to its second, exclusive
   */
  ManagerPicker(LongBinaryOperator random) {
    this.random = random;
  }

  /** Returns the next route for node {@code self} to try; empty if no manager is known. */
  Optional<LeaderRoute> next(List<ManagerAddress> managers, NodeId self) {
    if (queue.isEmpty()) {
      List<ManagerAddress> order = new ArrayList<>(managers);
      lastGood.filter(manager -> !managers.contains(manager)).ifPresent(order::add);
      shuffle(order);
      order.sort(Comparator.comparingInt(manager -> rank(manager, self)));
      order.forEach(manager -> queue.add(new LeaderRoute(manager, false)));
      lastGood = Optional.empty();
    }
    return queue.isEmpty() ? Optional.empty() : Optional.of(queue.removeFirst());
  }

  private void shuffle(List<ManagerAddress> order) {
    for (int i = order.size(); i > 1; i--) {
      Collections.swap(order, i - 1, (int) random.applyAsLong(0, i));
    }
  }

  private int rank(ManagerAddress manager, NodeId self) {
    if (lastBroken.filter(manager::equals).isPresent()) {
      return 3;
    }
    if (lastGood.filter(manager::equals).isPresent()) {
      return 0;
    }
    return manager.nodeId().equals(self) ? 1 : 2;
  }

  /** Records that {@code tried} has redirected the node to {@code leader}. */
  void onRedirect(LeaderRoute tried, ManagerAddress leader) {
    queue.clear();
    queue.add(new LeaderRoute(leader, false));
    if (!tried.manager().equals(leader)) {
      queue.add(new LeaderRoute(tried.manager(), true));
    }
  }

  void onSuccess(LeaderRoute route) {
    queue.clear();
    lastGood = route.relay() ? Optional.empty() : Optional.of(route.manager());
    lastBroken = lastBroken.filter(manager -> !manager.equals(route.manager()));
  }

  /** Records that the session through {@code route} has timed out or broken. */
  void onBroken(LeaderRoute route) {
    lastGood = Optional.empty();
    lastBroken = route.relay() ? lastBroken : Optional.of(route.manager());
  }

  void retry(LeaderRoute route) {
    queue.add(0, route);
  }
}
