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
  private final List<LeaderRoute> waiting = new ArrayList<>();
  private Optional<ManagerAddress> last = Optional.empty();
  private Optional<ManagerAddress> suspect = Optional.empty();

  /**
   * @param random returns a number from its first argument to its second, exclusive
   */
  ManagerPicker(LongBinaryOperator random) {
    this.random = random;
  }

  /** Returns the next route for node {@code self} to try; empty if no manager is known. */
  Optional<LeaderRoute> next(List<ManagerAddress> known, NodeId self) {
    if (waiting.isEmpty()) {
      List<ManagerAddress> order = new ArrayList<>(known);
      last.filter(manager -> !known.contains(manager)).ifPresent(order::add);
      shuffle(order);
      order.sort(Comparator.comparingInt(manager -> rank(manager, self)));
      order.forEach(manager -> waiting.add(new LeaderRoute(manager, false)));
      last = Optional.empty();
    }
    return waiting.isEmpty() ? Optional.empty() : Optional.of(waiting.remove(0));
  }

  private void shuffle(List<ManagerAddress> order) {
    for (int i = order.size(); i > 1; i--) {
      Collections.swap(order, i - 1, (int) random.applyAsLong(0, i));
    }
  }

  private int rank(ManagerAddress manager, NodeId self) {
    if (suspect.filter(manager::equals).isPresent()) {
      return 3;
    }
    if (last.filter(manager::equals).isPresent()) {
      return 0;
    }
    return manager.nodeId().equals(self) ? 1 : 2;
  }

  /** Records that {@code asked} has redirected the node to {@code leader}. */
  void redirected(LeaderRoute asked, ManagerAddress leader) {
    waiting.clear();
    waiting.add(new LeaderRoute(leader, false));
    if (!asked.manager().equals(leader)) {
      waiting.add(new LeaderRoute(asked.manager(), true));
    }
  }

  void succeeded(LeaderRoute route) {
    waiting.clear();
    last = route.relay() ? Optional.empty() : Optional.of(route.manager());
    suspect = suspect.filter(manager -> !manager.equals(route.manager()));
  }

  /** Records that the session through {@code route} has timed out or broken. */
  void broken(LeaderRoute route) {
    last = Optional.empty();
    suspect = route.relay() ? suspect : Optional.of(route.manager());
  }

  void again(LeaderRoute route) {
    waiting.add(0, route);
  }
}
