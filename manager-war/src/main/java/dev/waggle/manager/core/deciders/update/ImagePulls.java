package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The images that nodes pull ahead for updates. This is soft state, so it costs no log entries: a
 * new leader asks the nodes again. Confined to the control thread.
 */
public final class ImagePulls {
  private final Predicate<NodeId> takesTasks;
  private final Predicate<ClusterState> isSettled;
  private final Map<ServiceId, UpdatePulls> updates = new TreeMap<>();
  private long revision;

  /**
   * @param takesTasks whether the node has a session, and its engine answers
   * @param isSettled whether the agents had the time to connect to this leader
   */
  public ImagePulls(Predicate<NodeId> takesTasks, Predicate<ClusterState> isSettled) {
    this.takesTasks = takesTasks;
    this.isSettled = isSettled;
  }

  /** Returns the pulls of the service's update run, and queues them if the run is new. */
  UpdatePulls track(ClusterState state, Service service, DecisionContext context) {
    revision++;
    return updates.compute(
        service.id(),
        (id, known) ->
            known != null && known.isCurrent(state)
                ? known
                : new UpdatePulls(context.freshId(), state, service, takesTasks));
  }

  boolean isSettled(ClusterState state) {
    return isSettled.test(state);
  }

  /** Forgets the updates that have ended, and marks those that have news or a retry. */
  void markDue(Draft draft, long nowMillis) {
    updates.values().removeIf(update -> !update.isCurrent(draft.state()) || update.hasCaughtUp());
    updates.forEach(
        (service, update) -> {
          if (update.takeDue(nowMillis)) {
            draft.markDirty(service);
          }
        });
  }

  long nextMillis() {
    return updates.values().stream().mapToLong(UpdatePulls::dueMillis).min().orElse(Long.MAX_VALUE);
  }

  public void onReports(NodeId node, List<PullReport> reports, long nowMillis) {
    for (UpdatePulls update : updates.values()) {
      if (update.onReports(node, reports, nowMillis)) {
        revision++;
      }
    }
  }

  /** Called when a node begins or ceases to take tasks. */
  public void onNodesChanged() {
    revision++;
    updates.values().forEach(UpdatePulls::wake);
  }

  public void clear() {
    updates.clear();
  }

  /** Returns a counter that changes whenever the orders for the same state may have. */
  public long revision() {
    return revision;
  }

  /**
   * Returns each node's orders.
   *
   * @param state a committed state, so that a write that is lost pulls nothing
   */
  public Map<NodeId, List<PullOrder>> orders(
      ClusterState state, Function<Service, List<String>> logins) {
    Map<NodeId, List<PullOrder>> orders = new TreeMap<>();
    updates.values().stream()
        .filter(update -> update.isCurrent(state))
        .forEach(
            update ->
                update
                    .orders(state, logins)
                    .forEach(
                        (node, order) ->
                            orders.computeIfAbsent(node, any -> new ArrayList<>()).add(order)));
    return orders;
  }
}
