package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.image.ImageAccess;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ImagePullRequest;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The images that nodes pull ahead for updates and moves. This is soft state, so it costs no log
 * entries: a new leader asks the nodes again. Confined to the control thread.
 */
public final class ImagePulls {
  /** How long a move's pull goes on after the last request for it. */
  private static final long PULL_REQUEST_MILLIS = 10_000;

  private record Wanted(NodeId node, String image, Optional<String> login) {}

  private record MovePull(UpdatePulls pulls, long expiresMillis) {}

  private final Map<Wanted, MovePull> moves = new LinkedHashMap<>();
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
        (_, known) ->
            known != null && known.isCurrent(state)
                ? known
                : new UpdatePulls(context.freshId(), service, takesTasks).queueOutdated(state));
  }

  boolean isSettled(ClusterState state) {
    return isSettled.test(state);
  }

  /** Forgets the updates that have ended, and marks those that have news or a retry. */
  void markDue(Draft draft, long nowMillis) {
    updates.values().removeIf(update -> !update.isCurrent(draft.state()) || update.hasCaughtUp());
    updates.forEach((service, update) -> {
      if (update.takeDue(nowMillis)) {
        draft.markDirty(service);
      }
    });
  }

  /** Orders the pulls that moves ask for. A result is told once, so the next request pulls anew. */
  void answerMoves(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    long now = context.clusterMillis();
    if (moves.values().removeIf(move -> move.expiresMillis() <= now)) {
      revision++;
    }
    for (ImagePullRequest pullRequest : draft.pullRequests()) {
      revision++;
      Service service = pullRequest.service();
      NodeId node = pullRequest.node();
      Wanted key =
          new Wanted(node, service.spec().imageOrEmpty(), service.bookkeeping().registryAuth());
      MovePull known = moves.remove(key);
      UpdatePulls pulls =
          known == null ? new UpdatePulls(context.freshId(), service, takesTasks) : known.pulls();
      PullReport report = new PullReport("", PullReport.State.PRESENT, "");
      if (pulls.needsPull(state, node)) {
        report =
            pulls
                .await(state, node, now)
                .or(() -> pulls.lastReport(node))
                .orElse(new PullReport("", PullReport.State.PULLING, ""));
      }
      if (!report.hasEnded()) {
        moves.put(key, new MovePull(pulls, now + PULL_REQUEST_MILLIS));
        ImageAccess.allowPullAhead(draft, node, key.image());
      }
      pullRequest.answer().accept(report);
    }
  }

  public List<String> imagesOfMoves() {
    return moves.keySet().stream().map(Wanted::image).toList();
  }

  private Stream<UpdatePulls> withMoves(Stream<UpdatePulls> ofUpdates) {
    return Stream.concat(ofUpdates, moves.values().stream().map(MovePull::pulls));
  }

  long nextMillis() {
    return Stream.concat(
            updates.values().stream().map(UpdatePulls::dueMillis),
            moves.values().stream().map(MovePull::expiresMillis))
        .reduce(Long.MAX_VALUE, Math::min);
  }

  public void onReports(NodeId node, List<PullReport> reports, long nowMillis) {
    for (UpdatePulls update : withMoves(updates.values().stream()).toList()) {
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
    moves.clear();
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
    withMoves(updates.values().stream().filter(update -> update.isCurrent(state)))
        .forEach(update ->
            update
                .orders(state, logins)
                .forEach((node, order) ->
                    orders.computeIfAbsent(node, _ -> new ArrayList<>()).add(order)));
    return orders;
  }
}
