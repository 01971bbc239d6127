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
record LiveStatuses(
    Sessions sessions,
    NodeLiveness liveness,
    NodeReports reports,
    DegradedNodes degraded,
    RefusedNodes refused,
    long termSinceMillis,
    long nowMillis) {

  private static final LiveStatus LOCKED =
      new LiveStatus(
          NodeState.UNKNOWN,
          "locked, its tasks keep running: run \"docker swarm unlock\" on that node");
  private static final LiveStatus AWAITS_CA =
      new LiveStatus(
          NodeState.UNKNOWN,
          "no heartbeat, its tasks are kept: certificates have expired and wait for the external CA, see \"docker info\"");

  SortedMap<NodeId, LiveStatus> compute(ClusterState state) {
    SortedMap<NodeId, LiveStatus> live = new TreeMap<>();
    state.nodes().stream()
        .filter(node -> node.status().state() == NodeState.READY)
        .forEach(node -> liveStatus(state, node.id()).ifPresent(why -> live.put(node.id(), why)));
    state.nodes().stream()
        .filter(node -> liveness.isLocked(node, nowMillis))
        .forEach(node -> live.put(node.id(), LOCKED));
    state
        .nodes()
        .forEach(
            node -> refused.status(node, nowMillis).ifPresent(why -> live.put(node.id(), why)));
    for (NodeId id : degraded.impairments().missed().keySet()) {
      Optional<NodeStatus> stored = state.nodes().get(id).map(Node::status);
      if (stored.filter(status -> status.state() != NodeState.DOWN).isPresent()) {
        LiveStatus before =
            live.getOrDefault(
                id, new LiveStatus(stored.get().state(), stored.get().message().orElse("")));
        String prefix = before.message().isEmpty() ? "" : before.message() + "; ";
        live.put(id, new LiveStatus(before.state(), prefix + degraded.warning(id).orElse("")));
      }
    }
    return live;
  }

  private Optional<LiveStatus> liveStatus(ClusterState state, NodeId node) {
    if (sessions.has(node)) {
      return sessions
          .notReady(node)
          .map(why -> new LiveStatus(NodeState.UNKNOWN, why))
          .or(() -> sessions.cloneAttemptAt(node).flatMap(at -> cloneWarning(at)))
          .or(() -> warnings(state, node));
    }
    OptionalLong since = liveness.silentSince(node);
    boolean tooLong =
        since.isPresent() && nowMillis - since.getAsLong() >= HeartbeatTimeouts.UNKNOWN_AFTER;
    return tooLong ? Optional.of(withoutSession(since.getAsLong())) : Optional.empty();
  }

  private Optional<LiveStatus> warnings(ClusterState state, NodeId node) {
    Optional<String> own =
        sessions
            .warning(node)
            .or(() ->
                LiveStatus.leftoverWarning(state, sessions.colocated(node))
                    .map(LiveStatus::message));
    Node stored = state.nodes().get(node).orElseThrow();
    String all =
        Stream.of(
                own.stream(),
                reports.warnings(state, stored).stream(),
                probeWarning(stored).stream())
            .flatMap(Function.identity())
            .distinct()
            .collect(Collectors.joining("; "));
    return all.isEmpty() ? Optional.empty() : Optional.of(new LiveStatus(NodeState.READY, all));
  }

  private Optional<String> probeWarning(Node node) {
    return liveness.ignoresProbes(node)
        ? Optional.of(
            "the machine has never answered a TCP probe, so its tasks are only rescheduled "
                + liveness.timeouts().noProbeMillis() / 1_000
                + " s after the node stops: make its firewall reject connections from managers"
                + " with a TCP reset instead of dropping them")
        : Optional.empty();
  }

  private Optional<LiveStatus> cloneWarning(long attemptMillis) {
    return nowMillis - attemptMillis < HeartbeatTimeouts.CLONE_WARNING_TTL
        ? Optional.of(
            new LiveStatus(
                NodeState.READY,
                "a second machine uses this node's identity and is refused: was its disk copied?"))
        : Optional.empty();
  }

  private LiveStatus withoutSession(long sinceMillis) {
    if (liveness.awaitsCa(nowMillis)) {
      return AWAITS_CA;
    }
    return new LiveStatus(
        NodeState.UNKNOWN,
        sinceMillis <= termSinceMillis
            ? "Node moved to \"unknown\" state due to leadership change in cluster"
            : "no heartbeat for " + (nowMillis - sinceMillis) / 1_000 + " s");
  }
}
