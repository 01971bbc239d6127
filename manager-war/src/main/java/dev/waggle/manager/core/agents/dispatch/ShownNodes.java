package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.NodeReports;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.NodeStatus;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the live node statuses that differ from the stored ones: of nodes that have no session
 * in this term, or report a problem.
 */
record ShownNodes(
    Sessions sessions,
    NodeLiveness liveness,
    NodeReports reports,
    DegradedNodes degraded,
    long termSinceMillis,
    long nowMillis) {

  private static final ShownStatus LOCKED =
      new ShownStatus(
          NodeState.UNKNOWN,
          "locked, its tasks keep running: run \"docker swarm unlock\" on that node");
  private static final ShownStatus AWAITS_CA =
      new ShownStatus(
          NodeState.UNKNOWN,
          "no heartbeat, its tasks are kept: certificates have expired and wait for the external CA, see \"docker info\"");

  SortedMap<NodeId, ShownStatus> of(ClusterState state) {
    SortedMap<NodeId, ShownStatus> shown = new TreeMap<>();
    state.nodes().stream()
        .filter(node -> node.status().state() == NodeState.READY)
        .forEach(node -> reason(state, node.id()).ifPresent(why -> shown.put(node.id(), why)));
    state.nodes().stream()
        .filter(node -> liveness.isLocked(node, nowMillis))
        .forEach(node -> shown.put(node.id(), LOCKED));
    for (NodeId id : degraded.impairments().missed().keySet()) {
      Optional<NodeStatus> stored = state.nodes().get(id).map(Node::status);
      if (stored.filter(status -> status.state() != NodeState.DOWN).isPresent()) {
        ShownStatus before =
            shown.getOrDefault(
                id, new ShownStatus(stored.get().state(), stored.get().message().orElse("")));
        String first = before.message().isEmpty() ? "" : before.message() + "; ";
        shown.put(id, new ShownStatus(before.state(), first + degraded.remark(id).orElse("")));
      }
    }
    return shown;
  }

  private Optional<ShownStatus> reason(ClusterState state, NodeId node) {
    if (sessions.has(node)) {
      return sessions
          .notReady(node)
          .map(why -> new ShownStatus(NodeState.UNKNOWN, why))
          .or(() -> sessions.claimedAt(node).flatMap(at -> cloned(at)))
          .or(() -> remarks(state, node));
    }
    OptionalLong since = liveness.silentSince(node);
    boolean tooLong =
        since.isPresent() && nowMillis - since.getAsLong() >= HeartbeatTimeouts.SHOWN_UNKNOWN;
    return tooLong ? Optional.of(withoutSession(since.getAsLong())) : Optional.empty();
  }

  private Optional<ShownStatus> remarks(ClusterState state, NodeId node) {
    Optional<String> own =
        sessions
            .remark(node)
            .or(() -> ShownStatus.beside(state, sessions.beside(node)).map(ShownStatus::message));
    Node stored = state.nodes().get(node).orElseThrow();
    String all =
        Stream.of(own.stream(), reports.remarks(state, stored).stream(), unprobed(stored).stream())
            .flatMap(Function.identity())
            .distinct()
            .collect(Collectors.joining("; "));
    return all.isEmpty() ? Optional.empty() : Optional.of(new ShownStatus(NodeState.READY, all));
  }

  private Optional<String> unprobed(Node node) {
    return liveness.ignoresProbes(node)
        ? Optional.of(
            "the machine has never answered a TCP probe, so its tasks are only rescheduled "
                + liveness.timeouts().withoutProbes() / 1_000
                + " s after the node stops: make its firewall reject connections from managers"
                + " with a TCP reset instead of dropping them")
        : Optional.empty();
  }

  private Optional<ShownStatus> cloned(long claimedMillis) {
    return nowMillis - claimedMillis < HeartbeatTimeouts.SHOWN_CLAIM
        ? Optional.of(
            new ShownStatus(
                NodeState.READY,
                "a second machine uses this node's identity and is refused: was its disk copied?"))
        : Optional.empty();
  }

  private ShownStatus withoutSession(long sinceMillis) {
    if (liveness.awaitsCa(nowMillis)) {
      return AWAITS_CA;
    }
    return new ShownStatus(
        NodeState.UNKNOWN,
        sinceMillis <= termSinceMillis
            ? "Node moved to \"unknown\" state due to leadership change in cluster"
            : "no heartbeat for " + (nowMillis - sinceMillis) / 1_000 + " s");
  }
}
