package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Throttles scheduling onto nodes that have just returned while others are still away. Otherwise
 * the first node would get all pending tasks and keep them. Instead it gets one task of each
 * service, and the rest wait briefly for the next node. The state is in memory, so a new leader
 * holds nothing back. Confined to the control thread.
 */
final class Arrivals {
  /** Caps the total wait at this many timeouts, if nodes return one after another. */
  private static final int MAX_WAITS = 4;

  private final long timeoutMillis;
  private final Set<NodeId> present = new HashSet<>();
  private final Map<NodeId, Set<ServiceId>> arrived = new HashMap<>();
  private long firstMillis;
  private long lastMillis;
  private boolean isKnown;
  private final Set<ServiceId> heldBack = new HashSet<>();

  /**
   * @param timeout how long to wait for the next node
   */
  Arrivals(Duration timeout) {
    this.timeoutMillis = timeout.toMillis();
  }

  /**
   * Detects returning nodes at the start of a round.
   *
   * @param isSettled whether the agents have had time to find this leader; earlier connections do
   *     not count as returns
   */
  void observe(
      ClusterState state, Predicate<NodeId> hasSession, boolean isSettled, long nowMillis) {
    heldBack.clear();
    Set<NodeId> now = new HashSet<>();
    for (Node node : state.nodes()) {
      if (ReadyFilter.takesTasks(node, hasSession.test(node.id()))) {
        now.add(node.id());
      }
    }
    if (nowMillis >= endMillis()) {
      arrived.clear(); // left over from a wait that expired between rounds
    }
    if (isKnown) {
      now.stream().filter(node -> !present.contains(node)).forEach(n -> arrive(n, nowMillis));
    }
    if (nowMillis >= endMillis() || now.size() == state.nodes().size()) {
      arrived.clear();
    }
    arrived.keySet().retainAll(now);
    present.clear();
    present.addAll(now);
    isKnown = isSettled;
  }

  private void arrive(NodeId node, long nowMillis) {
    firstMillis = arrived.isEmpty() ? nowMillis : firstMillis;
    lastMillis = nowMillis;
    arrived.put(node, new HashSet<>());
  }

  private long endMillis() {
    return Math.min(lastMillis + timeoutMillis, firstMillis + MAX_WAITS * timeoutMillis);
  }

  /** Whether the node may take another of the service's previously refused tasks. */
  boolean mayTake(NodeId node, ServiceId service) {
    Set<ServiceId> taken = arrived.get(node);
    if (taken != null && taken.contains(service)) {
      heldBack.add(service);
      return false;
    }
    return true;
  }

  void took(NodeId node, ServiceId service) {
    Set<ServiceId> taken = arrived.get(node);
    if (taken != null) {
      taken.add(service);
    }
  }

  /** Whether tasks of the service wait in this round though there is a node for them. */
  boolean holdsBack(ServiceId service) {
    return heldBack.contains(service);
  }

  boolean holdsBack() {
    return !heldBack.isEmpty();
  }

  /** Returns when the wait ends; {@link Long#MAX_VALUE} if no task is held back. */
  long nextMillis() {
    return holdsBack() ? endMillis() : Long.MAX_VALUE;
  }
}
