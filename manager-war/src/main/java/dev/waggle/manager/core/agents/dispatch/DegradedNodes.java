package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.Impairments;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.NodeFaults;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks nodes whose machines are reachable but whose tasks are unusable. Confined to the control
 * thread.
 *
 * <ul>
 *   <li>Ready → Down: the engine is gone for {@code grace}, within one session
 *   <li>Ready → Down: the engine is unresponsive for ten times as long; containers may still run
 *   <li>Down → Ready: a heartbeat reports that the engine is back; the session never ended
 *   <li>no session → Down: its tasks have missed a network change for ten times {@code grace}
 * </ul>
 */
final class DegradedNodes implements Impairments.Presence {

  private static final long MIN_CHANGE_GAP = 900;

  /** While all nodes are healthy, checks only detect a 15 s network table lag, so can be rare. */
  private static final long IDLE_CHECK_GAP = 900;

  private final Sessions sessions;
  private final NodeLiveness liveness;
  private final Impairments impairments = new Impairments(this);
  private final Map<NodeId, NodeFaults> faults = new HashMap<>();
  private final Map<NodeId, Long> changedMillis = new HashMap<>();
  private final Map<NodeId, Long> engineDownSince = new HashMap<>();
  private final SortedMap<NodeId, String> toMarkDown = new TreeMap<>();
  private final SortedSet<NodeId> toMarkReady = new TreeSet<>();
  private boolean settling;
  private long nowMillis;
  private long checkedMillis;

  DegradedNodes(Sessions sessions, NodeLiveness liveness) {
    this.sessions = sessions;
    this.liveness = liveness;
  }

  Impairments impairments() {
    return impairments;
  }

  /** Such a node needs a working engine to be Ready, not just a session. */
  static boolean lacksEngine(Node node) {
    return node.status().state() == NodeState.DOWN
        && FrozenText.ENGINE_DOWN.is(node.status().message());
  }

  void newTerm(ClusterState state, long clusterMillis) {
    faults.clear();
    changedMillis.clear();
    engineDownSince.clear();
    toMarkDown.clear();
    toMarkReady.clear();
    settling = true;
    impairments.newTerm(state, clusterMillis);
  }

  void onSessionOpened(ClusterState state, Node node, long atMillis) {
    faults.remove(node.id());
    engineDownSince.remove(node.id());
    toMarkDown.remove(node.id());
    impairments.onSessionOpened(state, node, atMillis);
  }

  void onHeartbeat(NodeId node, NodeFaults reported, long atMillis) {
    NodeFaults previous = faults.get(node);
    if (!reported.equals(previous)) {
      // Each change is a write, so accept one per heartbeat period, except for an engine failure.
      boolean isUrgent = previous == null || (reported.engineAway() && !previous.engineAway());
      if (!isUrgent && atMillis - changedMillis.getOrDefault(node, 0L) < MIN_CHANGE_GAP) {
        return;
      }
      faults.put(node, reported);
      changedMillis.put(node, atMillis);
      impairments.onFaultsChanged(node);
      if (!reported.engineAway()) {
        engineDownSince.remove(node);
        toMarkDown.remove(node);
        toMarkReady.add(node);
      }
    }
    if (reported.engineAway()) {
      toMarkReady.remove(node);
      HeartbeatTimeouts timeouts = liveness.timeouts();
      long outage = atMillis - engineDownSince.computeIfAbsent(node, _ -> atMillis);
      if (outage >= (reported.engineGone() ? timeouts.hungMillis() : timeouts.stoppedMillis())) {
        toMarkDown.put(node, FrozenText.ENGINE_DOWN.text());
      }
    }
  }

  /**
   * @param isSettling whether nodes may still be looking for this leader
   * @param allHealthy whether all nodes have sessions, and none is late
   */
  void tick(ClusterState state, boolean isSettling, boolean allHealthy, long clusterMillis) {
    settling = isSettling;
    nowMillis = clusterMillis;
    if (!allHealthy || !liveness.isLarge() || clusterMillis - checkedMillis >= IDLE_CHECK_GAP) {
      checkedMillis = clusterMillis;
      impairments.tick(state, clusterMillis);
    }
    impairments.missed().forEach(this::expireIfAbsent);
    toMarkDown.keySet().removeIf(id -> NodeConditions.isLost(state, id));
    toMarkReady.removeIf(id -> state.nodes().get(id).filter(DegradedNodes::lacksEngine).isEmpty());
    if (changedMillis.size() > state.nodes().size()) {
      for (Map<NodeId, ?> byNode : List.of(faults, changedMillis, engineDownSince)) {
        byNode.keySet().removeIf(id -> !state.nodes().contains(id));
      }
    }
  }

  private void expireIfAbsent(NodeId node, Impairments.MissedChange missed) {
    // Count only the time without a session, although a connected node can miss changes, too.
    long since = Math.max(missed.sinceMillis(), liveness.silentSince(node).orElse(nowMillis));
    if (!sessions.has(node)
        && !liveness.awaitsCa(nowMillis)
        && nowMillis - since >= liveness.timeouts().stoppedMillis()) {
      toMarkDown.put(node, "the node stayed away, and " + missed.text() + ": start or unlock it");
    }
  }

  /** Describes what the node's tasks cannot reach, and when they will be replaced. */
  Optional<String> warning(NodeId node) {
    String suffix =
        sessions.has(node) || liveness.awaitsCa(nowMillis)
            ? ""
            : "; they are replaced after "
                + liveness.timeouts().stoppedMillis() / 1_000
                + " s at most, unless the node is back";
    return Optional.ofNullable(impairments.missed().get(node))
        .map(missed -> missed.text() + suffix);
  }

  boolean wantsRound() {
    return !toMarkDown.isEmpty() || !toMarkReady.isEmpty() || impairments.wantsRound();
  }

  void write(Draft draft, DecisionContext context) {
    toMarkDown.forEach((id, reason) -> NodeDeparture.markDown(draft, id, reason, context));
    toMarkDown.clear();
    toMarkReady.stream()
        .flatMap(id -> draft.state().nodes().get(id).stream())
        .filter(DegradedNodes::lacksEngine)
        .forEach(node -> draft.put(asReady(node).withUpdatedAt(context.wallClock())));
    toMarkReady.clear();
    impairments.write(draft, context.clusterMillis());
  }

  private static Node asReady(Node node) {
    return node.withStatus(node.status().withState(NodeState.READY).withMessage(Optional.empty()))
        .withBookkeeping(node.bookkeeping().withDownSinceMillis(OptionalLong.empty()));
  }

  @Override
  public boolean hasSession(NodeId node) {
    return sessions.has(node);
  }

  @Override
  public OptionalLong awaySince(NodeId node) {
    if (settling || sessions.has(node)) {
      return OptionalLong.empty();
    }
    OptionalLong since = liveness.silentSince(node);
    if (since.isEmpty()) {
      return OptionalLong.of(nowMillis); // the node is Down
    }
    return nowMillis - since.getAsLong() >= liveness.timeouts().lateMillis()
        ? since
        : OptionalLong.empty();
  }

  @Override
  public Optional<NodeFaults> faults(NodeId node) {
    return Optional.ofNullable(faults.get(node));
  }
}
