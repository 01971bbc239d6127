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
 * Nodes that have just come back while others are still away. The first of them would get all that
 * waits, and keep it: nothing that runs is moved later. So it gets one task of each service, and
 * the others wait a moment for the next node. Only the leader's memory knows of it; a new leader
 * lets nobody wait. Confined to the control thread.
 */
final class Arrivals {
  /** How long the next node is waited for, and how long in all if one comes after the other. */
  private static final int MOST_WAITS = 4;

  private final long patienceMillis;
  private final Set<NodeId> present = new HashSet<>();
  private final Map<NodeId, Set<ServiceId>> arrived = new HashMap<>();
  private long firstMillis;
  private long lastMillis;
  private boolean isKnown;
  private final Set<ServiceId> heldBack = new HashSet<>();

  /**
   * @param patience how long the next node is waited for
   */
  Arrivals(Duration patience) {
    this.patienceMillis = patience.toMillis();
  }

  /**
   * A round begins.
   *
   * @param isSettled whether the agents have had the time to find this leader: before that none of
   *     them arrives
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
      arrived.clear(); // no round was needed at that time, so those are from an earlier wait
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
    return Math.min(lastMillis + patienceMillis, firstMillis + MOST_WAITS * patienceMillis);
  }

  /** Whether the node may have one more task of the service, of those that have waited. */
  boolean mayTake(NodeId node, ServiceId service) {
    Set<ServiceId> taken = arrived.get(node);
    if (taken != null && taken.contains(service)) {
      heldBack.add(service);
      return false;
    }
    return true;
  }

  /** A task of the service was put on the node. */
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

  /** Whether any do. */
  boolean holdsBack() {
    return !heldBack.isEmpty();
  }

  /** Until when they wait; {@link Long#MAX_VALUE} if none does. */
  long nextMillis() {
    return holdsBack() ? endMillis() : Long.MAX_VALUE;
  }
}
