package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.Pace;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.slot.NodeStanding;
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
  private static final long LEARNING_EVERY = 15_000;
  // Under load there are thousands of ticks per second, far more than timeouts need.
  private static final long CHECK_INTERVAL = 50;
  private static final int CHECKED_PER_MILLI = 4;
  private static final long WHILE_LATE_EVERY = 250;

  private final SortedMap<NodeId, Watch> watches = new TreeMap<>();
  private final List<ProbeRequest> requests = new ArrayList<>();
  private final SortedMap<NodeId, String> gone = new TreeMap<>();
  private final SortedSet<NodeId> learned = new TreeSet<>();
  private final SortedSet<NodeId> starting = new TreeSet<>();
  private final Pace pace = new Pace();
  private Optional<NodeId> me = Optional.empty();
  private HeartbeatTimeouts timeouts = new HeartbeatTimeouts(5_000, 30_000);
  private OptionalLong expectedMillis = OptionalLong.empty();
  private Set<NodeId> unanswering = Set.of();
  private long awaitsCaUntilMillis = Long.MIN_VALUE;
  private boolean cutOff;
  private boolean hasProbeResult;
  private OptionalLong checkedMillis = OptionalLong.empty();
  private long dueMillis = Long.MAX_VALUE;
  private long checks;

  /** The node table of the last check, if all was healthy and nothing has happened since. */
  private Optional<Table<NodeId, Node>> calm = Optional.empty();

  /** The nodes that have never answered a probe. */
  private final List<Watch> unproven = new ArrayList<>();

  void clear() {
    watches.clear();
    pace.clear();
    calm = Optional.empty();
    requests.clear();
    gone.clear();
    learned.clear();
    starting.clear();
    expectedMillis = OptionalLong.empty();
    cutOff = false;
    unanswering = Set.of();
    checkedMillis = OptionalLong.empty();
  }

  /** Records a heartbeat or a new session. */
  void onHeartbeat(NodeId node, long nowMillis) {
    int known = watches.size();
    watches.computeIfAbsent(node, id -> new Watch(nowMillis)).beat(nowMillis);
    if (watches.size() > known) {
      calm = Optional.empty();
    }
    gone.remove(node);
    starting.remove(node);
  }

  void onRaftContact(NodeId node, long atMillis) {
    Optional.ofNullable(watches.get(node)).ifPresent(watch -> watch.raft(atMillis));
  }

  void probeResult(ProbeResult result) {
    hasProbeResult = true;
    if (result.leaderExpired()) {
      // Once the CA is back, all nodes queue for it before they can open a session.
      awaitsCaUntilMillis =
          Math.max(awaitsCaUntilMillis, result.sentAtMillis() + timeouts.stoppedMillis());
    }
    calm = Optional.empty();
    Optional.ofNullable(watches.get(result.node()))
        .ifPresent(watch -> watch.result(result, me.filter(result.prober()::equals).isPresent()));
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
    me = Optional.of(leader);
    timeouts = HeartbeatTimeouts.of(state);
    boolean late =
        expectedMillis.isPresent()
            && nowMillis - expectedMillis.getAsLong() > HeartbeatTimeouts.OWN_PAUSE;
    expectedMillis = OptionalLong.of(nowMillis + timeouts.beat());
    if (late) {
      watches.values().forEach(watch -> watch.resetTimeout(nowMillis));
    }
    if (!staysCalm(state, nowMillis)) {
      checks++;
      watchAll(state, nowMillis);
      if (isLarge()) {
        MassTimeout.extendTimeouts(
            lateWithoutReason(state, nowMillis), watches.size(), sinceChecked, timeouts);
      }
      checkAll(state, nowMillis);
    }
    long lateMillis = firstLateMillis(nowMillis);
    boolean isWell = nowMillis < lateMillis && unanswering.isEmpty() && learned.isEmpty();
    calm = Optional.of(state.nodes()).filter(any -> isWell);
    long rest = Math.min(watches.size() / CHECKED_PER_MILLI, timeouts.beat() / 2);
    pace.rest(watches.size(), rest, nowMillis);
    dueMillis =
        Math.max(
            isWell ? lateMillis : nowMillis + WHILE_LATE_EVERY,
            nowMillis + Math.max(CHECK_INTERVAL, rest));
    return late;
  }

  /** Returns whether a full check can be skipped because it would find nothing. */
  @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
  private boolean staysCalm(ClusterState state, long nowMillis) {
    return calm.filter(nodes -> nodes == state.nodes()).isPresent()
        && nowMillis < firstLateMillis(nowMillis)
        && unproven.stream().noneMatch(watch -> watch.isProbeDue(nowMillis, LEARNING_EVERY));
  }

  /** When the first node is late, if no more heartbeats come. */
  private long firstLateMillis(long nowMillis) {
    long oldest = nowMillis;
    for (Watch watch : watches.values()) {
      oldest = Math.min(oldest, watch.beatMillis());
    }
    return oldest + timeouts.late();
  }

  /** Returns whether no node is late, and exactly {@code nodes} nodes are not Down. */
  boolean isCalmWith(int nodes) {
    return calm.isPresent() && watches.size() == nodes;
  }

  long checks() {
    return checks;
  }

  private void watchAll(ClusterState state, long nowMillis) {
    watches.keySet().removeIf(id -> state.nodes().get(id).filter(NodeLiveness::isUp).isEmpty());
    state.nodes().stream()
        .filter(NodeLiveness::isUp)
        .forEach(node -> watches.computeIfAbsent(node.id(), id -> new Watch(nowMillis)));
    gone.keySet().retainAll(watches.keySet());
    learned.clear();
    starting.clear();
  }

  private static boolean isUp(Node node) {
    return node.status().state() != NodeState.DOWN;
  }

  private List<Watch> lateWithoutReason(ClusterState state, long nowMillis) {
    List<Watch> late = new ArrayList<>();
    watches.forEach(
        (id, watch) -> {
          if (nowMillis - watch.beatMillis() >= timeouts.late()) {
            state
                .nodes()
                .get(id)
                .filter(node -> stoppedMillis(node).isEmpty() && !isOff(node, watch))
                .ifPresent(node -> late.add(watch));
          }
        });
    return late;
  }

  private void checkAll(ClusterState state, long nowMillis) {
    ProbeQuorum quorum = ProbeQuorum.of(state, me.orElseThrow());
    boolean suspicious = suspectsItself(quorum, nowMillis);
    Set<NodeId> found = new HashSet<>();
    unproven.clear();
    for (Node node : state.nodes()) {
      Watch watch = watches.get(node.id());
      if (watch != null) {
        probeIfDue(node, watch, nowMillis);
        if (isOff(node, watch)) {
          found.add(node.id());
        }
        boolean isLate = nowMillis - watch.beatMillis() >= timeouts.late();
        if (isLate && !NodeStanding.isAwaited(node) && beginsToStart(node, watch)) {
          starting.add(node.id());
        } else if (isLate) {
          verdict(node, watch, quorum, suspicious, nowMillis)
              .ifPresent(reason -> gone.put(node.id(), reason));
        }
      }
    }
    unanswering = found;
  }

  /**
   * Whether the node reports "starting" for the first time since it had a session or was locked.
   * Later reports are ignored, so that a hanging start cannot delay rescheduling forever.
   */
  private boolean beginsToStart(Node node, Watch watch) {
    long locked = watch.lockedMillis(node);
    return watch.startingMillis(node) > Math.max(watch.beatMillis(), locked + timeouts.late())
        && (!NodeStanding.isStarting(node) || locked > stoppedMillis(node).orElse(locked));
  }

  private static boolean isOff(Node node, Watch watch) {
    return watch.isSilent() && probesWork(node, watch);
  }

  private static boolean probesWork(Node node, Watch watch) {
    return watch.hasAnswered()
        || node.bookkeeping().probe().filter(ProbeTarget::answers).isPresent();
  }

  private void probeIfDue(Node node, Watch watch, long nowMillis) {
    Optional<ProbeTarget> target = node.bookkeeping().probe();
    boolean late = nowMillis - watch.beatMillis() >= timeouts.late();
    boolean unknown = target.filter(t -> !t.answers()).isPresent();
    boolean learning = unknown && !watch.hasAnswered();
    if (unknown && watch.hasAnswered()) {
      learned.add(node.id());
    }
    if (learning) {
      unproven.add(watch);
    }
    long every = late ? timeouts.beat() : LEARNING_EVERY;
    // While many nodes are late, skip those that just answered, to relieve the leader.
    boolean hasJustAnswered =
        watch.extensionMillis() > 0
            && node.role() == Role.WORKER
            && nowMillis - watch.lastSeenByLeaderMillis() < timeouts.late();
    if (target.isPresent()
        && (late || learning)
        && !hasJustAnswered
        && watch.isProbeDue(nowMillis, every)) {
      watch.probed(nowMillis);
      // A busy leader sees many nodes as late, so other managers probe only the suspect ones.
      boolean alone =
          isLarge()
              && !watch.missedAnyProbe()
              && nowMillis - watch.beatMillis() - watch.extensionMillis()
                  < timeouts.hungMillis() / 2;
      requests.add(new ProbeRequest(node.id(), target.get().address(), nowMillis, alone));
    }
  }

  private Optional<String> verdict(
      Node node, Watch watch, ProbeQuorum quorum, boolean suspicious, long nowMillis) {
    // A firewall may drop the probes of a restored manager, whose address is new.
    if (NodeStanding.isAwaited(node) && node.role() == Role.WORKER) {
      long waited = nowMillis - stoppedMillis(node).orElse(nowMillis);
      return waited >= timeouts.stoppedMillis()
              && !awaitsCa(nowMillis)
              && nowMillis - watch.beatMillis() >= timeouts.hungMillis()
          ? Optional.of("the node has not rejoined within " + seconds(waited) + " of the restore")
          : Optional.empty();
    }
    long silence = nowMillis - watch.lastSeenMillis();

    // Probes that were not sent, or whose results are late, say nothing against the machine.
    if (isOff(node, watch)
        ? silence >= timeouts.withoutProbes()
        : !probesWork(node, watch)
            && !awaitsCa(nowMillis)
            && silence >= timeout(watch, timeouts.withoutProbes())) {
      return Optional.of("heartbeat failure: no heartbeat for " + seconds(silence));
    }
    long sinceHeartbeat = nowMillis - Math.max(watch.beatMillis(), watch.lockedMillis(node));
    if (!awaitsCa(nowMillis) && sinceHeartbeat >= timeout(watch, timeouts.hungMillis())) {
      OptionalLong stopped = stoppedMillis(node);
      long away = nowMillis - stopped.orElse(nowMillis);
      if (stopped.isEmpty()) {
        return Optional.of(
            "heartbeat failure: the machine is reachable, but Waggle on it has been silent for "
                + seconds(sinceHeartbeat));
      }
      if (away >= timeouts.stoppedMillis()) {
        String what = NodeStanding.isStarting(node) ? "began starting " : "was stopped ";
        return Optional.of("the node " + what + seconds(away) + " ago and has not come back");
      }
    }
    boolean agreed =
        probesWork(node, watch)
            && silence >= timeouts.silent()
            && quorum.agrees(watch)
            && (!suspicious || quorum.isSecondedBy(watch));
    return agreed
        ? Optional.of("heartbeat failure: the machine has not answered for " + seconds(silence))
        : Optional.empty();
  }

  /** Returns the limit, raised to the agents' reconnect time, plus the node's extension. */
  private long timeout(Watch watch, long limitMillis) {
    return Math.max(limitMillis, settlingMillis()) + watch.extensionMillis();
  }

  long settlingMillis() {
    return timeouts.settling(watches.size());
  }

  /** Whether the swarm is large, not counting nodes that are Down. */
  boolean isLarge() {
    return watches.size() > Pace.FEW_NODES;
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
    List<Watch> silent =
        watches.entrySet().stream()
            .filter(entry -> !entry.getKey().equals(quorum.me()))
            .map(SortedMap.Entry::getValue)
            .filter(watch -> nowMillis - watch.lastSeenByLeaderMillis() >= timeouts.late())
            .toList();
    long others = watches.keySet().stream().filter(id -> !id.equals(quorum.me())).count();
    boolean suspicious = silent.size() >= 2 && silent.size() * 2L > others;
    long reachedByOthers =
        silent.stream()
            .filter(watch -> watch.isUnreachableFrom(quorum.me()))
            .filter(watch -> nowMillis - watch.lastSeenMillis() < timeouts.late())
            .count();
    cutOff = suspicious && reachedByOthers * 2 > others;
    return suspicious && !quorum.isAlone();
  }

  /** Whether other managers reach the nodes that this one does not. */
  boolean isCutOff() {
    return cutOff;
  }

  /** Returns the nodes that are not Down yet, but have stopped answering probes. */
  Set<NodeId> unanswering() {
    return unanswering;
  }

  /** Returns whether the node is silent now; a heartbeat may have come since the last check. */
  boolean isSilent(NodeId node) {
    Watch watch = watches.get(node);
    return watch != null && watch.isSilent();
  }

  /** Returns the nodes to mark Down, with the reason. */
  SortedMap<NodeId, String> gone() {
    return gone;
  }

  SortedSet<NodeId> starting() {
    return starting;
  }

  /** Returns the nodes that have answered a probe for the first time. */
  SortedSet<NodeId> learned() {
    return learned;
  }

  /** Returns whether the node has recently reported that it is locked. */
  boolean isLocked(Node node, long nowMillis) {
    Watch watch = watches.get(node.id());
    return watch != null
        && watch.lockedMillis(node) > Math.max(watch.beatMillis(), nowMillis - timeouts.late());
  }

  /** Whether its machine was probed and has never answered: a firewall is in the way. */
  boolean ignoresProbes(Node node) {
    Watch watch = watches.get(node.id());
    return watch != null && watch.missedProbes() && !probesWork(node, watch);
  }

  /** Returns the time of the node's last heartbeat; empty if it is Down. */
  OptionalLong silentSince(NodeId node) {
    Watch watch = watches.get(node);
    return watch == null ? OptionalLong.empty() : OptionalLong.of(watch.beatMillis());
  }

  HeartbeatTimeouts timeouts() {
    return timeouts;
  }

  List<ProbeRequest> takeRequests() {
    List<ProbeRequest> due = List.copyOf(requests);
    requests.clear();
    return due;
  }

  /** Returns when a node would next be late, but at most one beat ahead, to detect pauses. */
  long nextTickMillis() {
    return watches.isEmpty()
        ? Long.MAX_VALUE
        : Math.min(Math.min(dueMillis, pace.nextMillis()), expectedMillis.orElse(Long.MAX_VALUE));
  }
}
