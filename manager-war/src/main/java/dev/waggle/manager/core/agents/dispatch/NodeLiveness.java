package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.SwarmThrottle;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Node.ProbeTarget;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Detects failed nodes: quickly if the machine is off, and only after the grace period if it still
 * answers probes. Silence is measured in cluster time.
 *
 * <ul>
 *   <li>healthy → late: three heartbeats are missed; the machine is probed
 *   <li>late → Down: no probe is answered for one heartbeat period, and the managers agree
 *   <li>late → Down: probes are answered, but grace passes without a heartbeat; ten times grace if
 *       the node reported that it stops or is starting
 *   <li>late → Down: the node has never answered a probe, and three heartbeat periods have passed
 *   <li>late → Down: a worker has not rejoined a restored swarm within ten times grace; probes do
 *       not shorten that
 *   <li>late → late: a manager reports that it is locked, which restarts its grace
 *   <li>late → late: its agent is refused for its release. Until ten times grace after that, only a
 *       machine that is off is Down
 *   <li>late → late: agents refuse the leader's expired certificate. Until ten times grace after
 *       that, only a machine that is off is Down
 *   <li>late → healthy: a heartbeat arrives
 * </ul>
 *
 * <p>The leader itself may be at fault. After a local pause all timers restart. If more than half
 * of the nodes fall silent at once, another manager must confirm. See also {@link MassTimeout}.
 */
final class NodeLiveness {
  // How often to probe a node that has never answered, to learn whether probes reach it.
  private static final long FIRST_PROBE_GAP = 15_000;
  // Under load there are thousands of ticks per second, far more than timeouts need.
  private static final long CHECK_INTERVAL = 50;
  private static final int CHECKED_PER_MILLI = 4;
  private static final long LATE_CHECK_GAP = 250;

  private final SortedMap<NodeId, NodeWatch> watches = new TreeMap<>();
  private final List<ProbeRequest> requests = new ArrayList<>();
  private final SortedMap<NodeId, String> toMarkDown = new TreeMap<>();
  private final SortedSet<NodeId> firstAnswers = new TreeSet<>();
  private final SortedSet<NodeId> toMarkStarting = new TreeSet<>();
  private final SwarmThrottle pace = new SwarmThrottle();
  private Optional<NodeId> localNode = Optional.empty();
  private HeartbeatTimeouts timeouts = new HeartbeatTimeouts(5_000, 30_000);
  private OptionalLong expectedMillis = OptionalLong.empty();
  private Set<NodeId> unreachable = Set.of();
  private long awaitsCaUntilMillis = Long.MIN_VALUE;
  private boolean cutOff;
  private boolean hasProbeResult;
  private OptionalLong checkedMillis = OptionalLong.empty();
  private long dueMillis = Long.MAX_VALUE;
  private long fullChecks;

  /** The node table of the last check, if all was healthy and nothing has happened since. */
  private Optional<Table<NodeId, Node>> healthyNodes = Optional.empty();

  /** The nodes that have never answered a probe. */
  private final List<NodeWatch> neverAnswered = new ArrayList<>();

  void clear() {
    watches.clear();
    pace.clear();
    healthyNodes = Optional.empty();
    requests.clear();
    toMarkDown.clear();
    firstAnswers.clear();
    toMarkStarting.clear();
    expectedMillis = OptionalLong.empty();
    cutOff = false;
    unreachable = Set.of();
    checkedMillis = OptionalLong.empty();
  }

  /** Records a heartbeat or a new session. */
  void onHeartbeat(NodeId node, long nowMillis) {
    int sizeBefore = watches.size();
    watches.computeIfAbsent(node, _ -> new NodeWatch(nowMillis)).onHeartbeat(nowMillis);
    if (watches.size() > sizeBefore) {
      healthyNodes = Optional.empty();
    }
    toMarkDown.remove(node);
    toMarkStarting.remove(node);
  }

  void onRefused(NodeId node, String bootId, long atMillis) {
    Optional.ofNullable(watches.get(node)).ifPresent(watch -> watch.onRefused(bootId, atMillis));
  }

  void onRaftContact(NodeId node, long atMillis) {
    Optional.ofNullable(watches.get(node)).ifPresent(watch -> watch.onRaftContact(atMillis));
  }

  void onProbeResult(ProbeResult result) {
    hasProbeResult = true;
    if (result.leaderExpired()) {
      // Once the CA is back, all nodes queue for it before they can open a session.
      awaitsCaUntilMillis =
          Math.max(awaitsCaUntilMillis, result.sentAtMillis() + timeouts.stoppedMillis());
    }
    healthyNodes = Optional.empty();
    Optional.ofNullable(watches.get(result.node()))
        .ifPresent(watch ->
            watch.onProbeResult(result, localNode.filter(result.prober()::equals).isPresent()));
  }

  /** Whether nodes may be silent only because an external CA has let certificates expire. */
  boolean awaitsCa(long nowMillis) {
    return nowMillis < awaitsCaUntilMillis;
  }

  /** Checks the timeouts. Returns whether this process was paused since the last check. */
  boolean tick(ClusterState state, NodeId leader, long nowMillis) {
    if (!hasProbeResult
        && checkedMillis.isPresent()
        && nowMillis - checkedMillis.getAsLong() < CHECK_INTERVAL) {
      return false;
    }
    if (!pace.allows(nowMillis)) {
      return false;
    }
    hasProbeResult = false;
    long sinceChecked = nowMillis - checkedMillis.orElse(nowMillis);
    checkedMillis = OptionalLong.of(nowMillis);
    localNode = Optional.of(leader);
    timeouts = HeartbeatTimeouts.of(state);
    boolean late =
        expectedMillis.isPresent()
            && nowMillis - expectedMillis.getAsLong() > HeartbeatTimeouts.PAUSE_THRESHOLD;
    expectedMillis = OptionalLong.of(nowMillis + timeouts.heartbeatMillis());
    if (late) {
      watches.values().forEach(watch -> watch.resetTimeout(nowMillis));
    }
    if (!canSkipCheck(state, nowMillis)) {
      fullChecks++;
      syncWatches(state, nowMillis);
      if (isLarge()) {
        MassTimeout.extendTimeouts(
            lateWithoutReason(state, nowMillis), watches.size(), sinceChecked, timeouts);
      }
      checkAll(state, nowMillis);
    }
    long lateMillis = firstLateMillis(nowMillis);
    boolean allHealthy = nowMillis < lateMillis && unreachable.isEmpty() && firstAnswers.isEmpty();
    healthyNodes = allHealthy ? Optional.of(state.nodes()) : Optional.empty();
    long pause = Math.min(watches.size() / CHECKED_PER_MILLI, timeouts.heartbeatMillis() / 2);
    pace.pause(watches.size(), pause, nowMillis);
    dueMillis =
        Math.max(
            allHealthy ? lateMillis : nowMillis + LATE_CHECK_GAP,
            nowMillis + Math.max(CHECK_INTERVAL, pause));
    return late;
  }

  /** Returns whether a full check can be skipped because it would find nothing. */
  @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
  private boolean canSkipCheck(ClusterState state, long nowMillis) {
    return healthyNodes.filter(nodes -> nodes == state.nodes()).isPresent()
        && nowMillis < firstLateMillis(nowMillis)
        && neverAnswered.stream().noneMatch(watch -> watch.isProbeDue(nowMillis, FIRST_PROBE_GAP));
  }

  /** When the first node is late, if no more heartbeats come. */
  private long firstLateMillis(long nowMillis) {
    long oldest = nowMillis;
    for (NodeWatch watch : watches.values()) {
      oldest = Math.min(oldest, watch.heartbeatMillis());
    }
    return oldest + timeouts.lateMillis();
  }

  /** Returns whether no node is late, and exactly {@code nodes} nodes are not Down. */
  boolean isHealthyWith(int nodes) {
    return healthyNodes.isPresent() && watches.size() == nodes;
  }

  long fullChecks() {
    return fullChecks;
  }

  private void syncWatches(ClusterState state, long nowMillis) {
    watches.keySet().removeIf(id -> state.nodes().get(id).filter(NodeLiveness::isUp).isEmpty());
    state.nodes().stream()
        .filter(NodeLiveness::isUp)
        .forEach(node -> watches.computeIfAbsent(node.id(), _ -> new NodeWatch(nowMillis)));
    toMarkDown.keySet().retainAll(watches.keySet());
    firstAnswers.clear();
    toMarkStarting.clear();
  }

  private static boolean isUp(Node node) {
    return node.status().state() != NodeState.DOWN;
  }

  private List<NodeWatch> lateWithoutReason(ClusterState state, long nowMillis) {
    List<NodeWatch> late = new ArrayList<>();
    watches.forEach((id, watch) -> {
      if (nowMillis - watch.heartbeatMillis() >= timeouts.lateMillis()) {
        state
            .nodes()
            .get(id)
            .filter(node -> stoppedMillis(node).isEmpty() && !isOff(node, watch))
            .ifPresent(_ -> late.add(watch));
      }
    });
    return late;
  }

  private void checkAll(ClusterState state, long nowMillis) {
    ProbeQuorum quorum = ProbeQuorum.of(state, localNode.orElseThrow());
    boolean suspectsSelf = suspectsItself(quorum, nowMillis);
    Set<NodeId> offNodes = new HashSet<>();
    neverAnswered.clear();
    for (Node node : state.nodes()) {
      NodeWatch watch = watches.get(node.id());
      if (watch != null) {
        probeIfDue(node, watch, nowMillis);
        if (isOff(node, watch)) {
          offNodes.add(node.id());
        }
        boolean isLate = nowMillis - watch.heartbeatMillis() >= timeouts.lateMillis();
        if (isLate && !NodeConditions.mustRejoin(node) && isNewlyStarting(node, watch)) {
          toMarkStarting.add(node.id());
        } else if (isLate) {
          downReason(node, watch, quorum, suspectsSelf, nowMillis)
              .ifPresent(reason -> toMarkDown.put(node.id(), reason));
        }
      }
    }
    unreachable = offNodes;
  }

  /**
   * Whether the node reports "starting" for the first time since it had a session or was locked.
   * Later reports are ignored, so that a hanging start cannot delay rescheduling forever.
   */
  private boolean isNewlyStarting(Node node, NodeWatch watch) {
    long locked = watch.lockedMillis(node);
    return watch.startingMillis(node)
            > Math.max(watch.heartbeatMillis(), locked + timeouts.lateMillis())
        && (!NodeConditions.isStarting(node) || locked > stoppedMillis(node).orElse(locked));
  }

  private static boolean isOff(Node node, NodeWatch watch) {
    return watch.isSilent() && probesWork(node, watch);
  }

  private static boolean probesWork(Node node, NodeWatch watch) {
    return watch.hasAnswered()
        || node.bookkeeping().probe().filter(ProbeTarget::answers).isPresent();
  }

  private void probeIfDue(Node node, NodeWatch watch, long nowMillis) {
    Optional<ProbeTarget> target = node.bookkeeping().probe();
    boolean late = nowMillis - watch.heartbeatMillis() >= timeouts.lateMillis();
    boolean unconfirmed = target.filter(t -> !t.answers()).isPresent();
    boolean needsFirstAnswer = unconfirmed && !watch.hasAnswered();
    if (unconfirmed && watch.hasAnswered()) {
      firstAnswers.add(node.id());
    }
    if (needsFirstAnswer) {
      neverAnswered.add(watch);
    }
    long interval = late ? timeouts.heartbeatMillis() : FIRST_PROBE_GAP;
    // While many nodes are late, skip those that just answered, to relieve the leader.
    boolean hasJustAnswered =
        watch.extensionMillis() > 0
            && node.role() == Role.WORKER
            && nowMillis - watch.lastSeenByLeaderMillis() < timeouts.lateMillis();
    if (target.isPresent()
        && (late || needsFirstAnswer)
        && !hasJustAnswered
        && watch.isProbeDue(nowMillis, interval)) {
      watch.onProbeSent(nowMillis);
      // A busy leader sees many nodes as late, so other managers probe only the suspect ones.
      boolean leaderOnly =
          isLarge()
              && !watch.missedAnyProbe()
              && nowMillis - watch.heartbeatMillis() - watch.extensionMillis()
                  < timeouts.hungMillis() / 2;
      requests.add(new ProbeRequest(node.id(), target.get().address(), nowMillis, leaderOnly));
    }
  }

  private Optional<String> downReason(
      Node node, NodeWatch watch, ProbeQuorum quorum, boolean suspectsSelf, long nowMillis) {
    // A firewall may drop the probes of a restored manager, whose address is new.
    if (NodeConditions.mustRejoin(node) && node.role() == Role.WORKER) {
      long waited = nowMillis - stoppedMillis(node).orElse(nowMillis);
      return waited >= timeouts.stoppedMillis()
              && !awaitsCa(nowMillis)
              && nowMillis - watch.heartbeatMillis() >= timeouts.hungMillis()
          ? Optional.of("the node has not rejoined within " + seconds(waited) + " of the restore")
          : Optional.empty();
    }
    long silence = nowMillis - watch.lastSeenMillis();

    // Probes that were not sent, or whose results are late, say nothing against the machine.
    if (isOff(node, watch)
        ? silence >= timeouts.noProbeMillis()
        : !probesWork(node, watch)
            && !awaitsCa(nowMillis)
            && silence >= timeout(watch, timeouts.noProbeMillis())) {
      return Optional.of("heartbeat failure: no heartbeat for " + seconds(silence));
    }
    long sinceHeartbeat = nowMillis - Math.max(watch.heartbeatMillis(), watch.lockedMillis(node));
    if (!awaitsCa(nowMillis)
        && !watch.wasRefusedSince(node, nowMillis - timeouts.stoppedMillis())
        && sinceHeartbeat >= timeout(watch, timeouts.hungMillis())) {
      OptionalLong stopped = stoppedMillis(node);
      long downtime = nowMillis - stopped.orElse(nowMillis);
      if (stopped.isEmpty()) {
        return Optional.of(
            "heartbeat failure: the machine is reachable, but Waggle on it has been silent for "
                + seconds(sinceHeartbeat));
      }
      if (downtime >= timeouts.stoppedMillis()) {
        String what = NodeConditions.isStarting(node) ? "began starting " : "was stopped ";
        return Optional.of("the node " + what + seconds(downtime) + " ago and has not come back");
      }
    }
    boolean agreed =
        probesWork(node, watch)
            && silence >= timeouts.unreachableMillis()
            && quorum.confirmsFailure(watch)
            && (!suspectsSelf || quorum.isConfirmedByPeer(watch));
    return agreed
        ? Optional.of("heartbeat failure: the machine has not answered for " + seconds(silence))
        : Optional.empty();
  }

  /** Returns the limit, raised to the agents' reconnect time, plus the node's extension. */
  private long timeout(NodeWatch watch, long limitMillis) {
    return Math.max(limitMillis, settlingMillis()) + watch.extensionMillis();
  }

  long settlingMillis() {
    return timeouts.settlingMillis(watches.size());
  }

  /** Whether the swarm is large, not counting nodes that are Down. */
  boolean isLarge() {
    return watches.size() > SwarmThrottle.SMALL_SWARM;
  }

  /**
   * Returns when the node became Disconnected, possibly under another leader. It may have come back
   * since and found no leader, so a new leader also grants it the normal grace.
   */
  private static OptionalLong stoppedMillis(Node node) {
    return node.status().state() == NodeState.DISCONNECTED
        ? node.bookkeeping().downSinceMillis()
        : OptionalLong.empty();
  }

  private static String seconds(long millis) {
    return millis / 1_000 + " s";
  }

  // If most other nodes (at least two) go silent at once, suspect the leader's own network.
  private boolean suspectsItself(ProbeQuorum quorum, long nowMillis) {
    List<NodeWatch> silent =
        watches.entrySet().stream()
            .filter(entry -> !entry.getKey().equals(quorum.leader()))
            .map(SortedMap.Entry::getValue)
            .filter(watch -> nowMillis - watch.lastSeenByLeaderMillis() >= timeouts.lateMillis())
            .toList();
    long others = watches.keySet().stream().filter(id -> !id.equals(quorum.leader())).count();
    boolean suspectsSelf = silent.size() >= 2 && silent.size() * 2L > others;
    long reachedByOthers =
        silent.stream()
            .filter(watch -> watch.isUnreachableFrom(quorum.leader()))
            .filter(watch -> nowMillis - watch.lastSeenMillis() < timeouts.lateMillis())
            .count();
    cutOff = suspectsSelf && reachedByOthers * 2 > others;
    return suspectsSelf && !quorum.isSoleManager();
  }

  /** Whether other managers reach the nodes that this one does not. */
  boolean isCutOff() {
    return cutOff;
  }

  /** Returns the nodes that are not Down yet, but have stopped answering probes. */
  Set<NodeId> unreachable() {
    return unreachable;
  }

  /** Returns whether the node is silent now; a heartbeat may have come since the last check. */
  boolean isSilent(NodeId node) {
    NodeWatch watch = watches.get(node);
    return watch != null && watch.isSilent();
  }

  /** Returns the nodes to mark Down, with the reason. */
  SortedMap<NodeId, String> toMarkDown() {
    return toMarkDown;
  }

  SortedSet<NodeId> toMarkStarting() {
    return toMarkStarting;
  }

  /** Returns the nodes that have answered a probe for the first time. */
  SortedSet<NodeId> firstAnswers() {
    return firstAnswers;
  }

  /** Returns whether the node has recently reported that it is locked. */
  boolean isLocked(Node node, long nowMillis) {
    NodeWatch watch = watches.get(node.id());
    return watch != null
        && watch.lockedMillis(node)
            > Math.max(watch.heartbeatMillis(), nowMillis - timeouts.lateMillis());
  }

  /** Whether its machine was probed and has never answered: a firewall is in the way. */
  boolean ignoresProbes(Node node) {
    NodeWatch watch = watches.get(node.id());
    return watch != null && watch.missedProbes() && !probesWork(node, watch);
  }

  /** Returns the time of the node's last heartbeat; empty if it is Down. */
  OptionalLong silentSince(NodeId node) {
    NodeWatch watch = watches.get(node);
    return watch == null ? OptionalLong.empty() : OptionalLong.of(watch.heartbeatMillis());
  }

  HeartbeatTimeouts timeouts() {
    return timeouts;
  }

  List<ProbeRequest> takeRequests() {
    List<ProbeRequest> due = List.copyOf(requests);
    requests.clear();
    return due;
  }

  /** Returns when a node would next be late, but at most one heartbeat ahead, to detect pauses. */
  long nextTickMillis() {
    return watches.isEmpty()
        ? Long.MAX_VALUE
        : Math.min(Math.min(dueMillis, pace.nextMillis()), expectedMillis.orElse(Long.MAX_VALUE));
  }
}
