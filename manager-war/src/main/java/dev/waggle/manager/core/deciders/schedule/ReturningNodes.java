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
final class ReturningNodes {
  /** Caps the total wait at this many timeouts, if nodes return one after another. */
  private static final int MAX_WAITS = 4;

  private final long timeoutMillis;
  private final Set<NodeId> available = new HashSet<>();
  private final Map<NodeId, Set<ServiceId>> assignedByNode = new HashMap<>();
  private long firstReturn;
  private long lastReturn;
  private boolean hasBaseline;
  private final Set<ServiceId> heldBack = new HashSet<>();

  /**
   * @param timeout how long to wait for the next node
   */
  ReturningNodes(Duration timeout) {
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
    Set<NodeId> availableNow = new HashSet<>();
    for (Node node : state.nodes()) {
      if (ReadyFilter.takesTasks(node, hasSession.test(node.id()))) {
        availableNow.add(node.id());
      }
    }
    if (nowMillis >= endMillis()) {
      assignedByNode.clear(); // left over from a wait that expired between rounds
    }
    if (hasBaseline) {
      availableNow.stream()
          .filter(node -> !available.contains(node))
          .forEach(n -> recordReturn(n, nowMillis));
    }
    if (nowMillis >= endMillis() || availableNow.size() == state.nodes().size()) {
      assignedByNode.clear();
    }
    assignedByNode.keySet().retainAll(availableNow);
    available.clear();
    available.addAll(availableNow);
    hasBaseline = isSettled;
  }

  private void recordReturn(NodeId node, long nowMillis) {
    firstReturn = assignedByNode.isEmpty() ? nowMillis : firstReturn;
    lastReturn = nowMillis;
    assignedByNode.put(node, new HashSet<>());
  }

  private long endMillis() {
    return Math.min(lastReturn + timeoutMillis, firstReturn + MAX_WAITS * timeoutMillis);
  }

  /** Whether the node may take another of the service's previously refused tasks. */
  boolean mayTake(NodeId node, ServiceId service) {
    Set<ServiceId> assigned = assignedByNode.get(node);
    if (assigned != null && assigned.contains(service)) {
      heldBack.add(service);
      return false;
    }
    return true;
  }

  void recordAssignment(NodeId node, ServiceId service) {
    Set<ServiceId> assigned = assignedByNode.get(node);
    if (assigned != null) {
      assigned.add(service);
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
