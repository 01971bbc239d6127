package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Releases;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.NodeFaults;
import dev.waggle.protocol.network.NetworkReport;
import java.util.Collections;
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
 * Tracks how far each node has applied the network table, and writes its {@link Impairment}. A node
 * that falls behind is <em>suspended</em>: the addresses and VXLAN ids that its last table may
 * contain are reserved for their owners. Confined to the control thread.
 *
 * <ul>
 *   <li>following → suspended: it has no session, or has applied no pending change for 15 s
 *   <li>suspended → resumed: it opens a session
 *   <li>resumed → suspended: it falls behind again; both reservations count
 *   <li>suspended, resumed → following: it has applied the whole table of this session
 *   <li>any → no impairment: it has left the swarm, or has been Down for a day
 * </ul>
 *
 * A freed address goes to another service only after all nodes that are not suspended have
 * confirmed.
 *
 * <p>When many nodes of a large swarm lag, the leader is the bottleneck, and suspending them would
 * add load. So they get five minutes, unless an address is freed: only a stored suspension tells
 * the next leader not to reuse that address.
 */
public final class Impairments {
  private static final long CHECK_INTERVAL = 200;
  private static final long MISSED_SCAN_GAP = 1_000;

  /** The search for missed changes visits every task, so in a large state it is rarer. */
  private static final long TASKS_PER_MILLI = 2;

  /** The longer timeout applies if more than one node in this many lags. */
  private static final int MASS_LAG_SHARE = 10;

  private static final long MASS_LAG_MILLIS = 300_000;

  private final Releases releases = new Releases();
  private final Presence presence;
  private final Map<NodeId, TableProgress> progressByNode = new HashMap<>();
  private final SortedSet<NodeId> dirtyNodes = new TreeSet<>();
  private final SortedMap<NodeId, MissedChange> missed = new TreeMap<>();
  private long checkedMillis;
  private long scannedMillis;
  private boolean areManyBehind;

  /** What the leader knows of the nodes' sessions. */
  public interface Presence {
    boolean hasSession(NodeId node);

    /** Returns the last heartbeat of a node that has no session despite time to open one. */
    OptionalLong awaySince(NodeId node);

    /** Returns the faults that the node reported in this term; empty before its heartbeat. */
    Optional<NodeFaults> faults(NodeId node);
  }

  /**
   * A network change that has not reached a node's tasks.
   *
   * @param sinceMillis when this leader found the first one
   */
  public record MissedChange(long sinceMillis, String text) {}

  private static final class TableProgress {
    private long ackedIndex;
    private long progressMillis;

    /** When the node was sent its first table of this term, or else opened its session. */
    private OptionalLong pendingSinceMillis = OptionalLong.empty();

    private boolean wasSentTable;

    /** Whether the node has confirmed no table in its session yet. */
    private boolean isNew = true;

    /** Whether the node has confirmed a table since it opened its session or was suspended. */
    private boolean isFollowing;

    TableProgress(long ackedIndex, long nowMillis) {
      this.ackedIndex = ackedIndex;
      this.progressMillis = nowMillis;
    }

    /** A node that has not connected yet does not lag: {@link Presence} limits that wait. */
    boolean lags(long nowMillis) {
      return nowMillis - Math.max(progressMillis, pendingSinceMillis.orElse(nowMillis))
          >= NetworkReport.MAX_LAG.toMillis();
    }
  }

  public Impairments(Presence presence) {
    this.presence = presence;
  }

  public Releases releases() {
    return releases;
  }

  public void newTerm(ClusterState state, long nowMillis) {
    progressByNode.clear();
    dirtyNodes.clear();
    missed.clear();
    areManyBehind = false;
    long assumed = releases.assumedIndex(state);
    state
        .nodes()
        .keys()
        .forEach(id -> progressByNode.put(id, new TableProgress(assumed, nowMillis)));
    releases.confirmUpTo(assumed);
  }

  /** Restarts all lag timeouts, after this process was paused. */
  public void resetTimeouts(long nowMillis) {
    progressByNode.values().forEach(progress -> progress.progressMillis = nowMillis);
  }

  /** Called when the node opens a session, before it is sent any table. */
  public void onSessionOpened(ClusterState state, Node node, long nowMillis) {
    TableProgress progress = progress(state, node.id(), nowMillis);
    progress.isNew = true;
    progress.isFollowing = false;
    progress.pendingSinceMillis = OptionalLong.of(progress.pendingSinceMillis.orElse(nowMillis));
    if (!mustConfirm(state, node, nowMillis)) {
      progress.ackedIndex = state.appliedIndex();
      progress.progressMillis = nowMillis;
    }
    dirtyNodes.add(node.id());
  }

  /** Restarts the lag timer only once per term, so that a node cannot evade it by reconnecting. */
  void onFullTableSent(NodeId node, long nowMillis) {
    TableProgress progress = progressByNode.get(node);
    if (progress != null && !progress.wasSentTable) {
      progress.wasSentTable = true;
      progress.pendingSinceMillis = OptionalLong.of(nowMillis);
    }
  }

  public void onFaultsChanged(NodeId node) {
    dirtyNodes.add(node);
  }

  /** The node has applied the whole table of its session, and all changes up to that index. */
  void onConfirmed(NodeId node, long index, boolean isCaughtUp, long nowMillis) {
    TableProgress progress = progressByNode.get(node);
    if (progress != null && (isCaughtUp || progress.isNew || index > progress.ackedIndex)) {
      if (!progress.isFollowing) {
        dirtyNodes.add(node);
      }
      progress.progressMillis = nowMillis;
      progress.ackedIndex = index;
      progress.isNew = false;
      progress.isFollowing = true;
    }
  }

  /** Called after each batch of confirmations, to release the addresses that waited for them. */
  void afterConfirmations(ClusterState state, long nowMillis) {
    if (releases.isAwaited()) {
      confirmReleases(state, nowMillis);
    }
  }

  public void tick(ClusterState state, long nowMillis) {
    if (nowMillis - checkedMillis >= CHECK_INTERVAL) {
      checkedMillis = nowMillis;
      progressByNode.keySet().removeIf(id -> !state.nodes().contains(id));
      areManyBehind = isLarge(state) && areManyBehind(state, nowMillis);
      state.nodes().stream()
          .filter(node ->
              !compute(state, node, nowMillis, Optional.empty()).equals(Impairment.of(node)))
          .forEach(node -> dirtyNodes.add(node.id()));
      missed
          .keySet()
          .removeIf(id -> state.nodes().get(id).flatMap(Impairments::lastTable).isEmpty());
    }
    if (nowMillis - scannedMillis
        >= Math.max(MISSED_SCAN_GAP, state.tasks().size() / TASKS_PER_MILLI)) {
      scannedMillis = nowMillis;
      findMissed(state, nowMillis);
    }
  }

  private static boolean isLarge(ClusterState state) {
    return state.nodes().size() > SwarmThrottle.SMALL_SWARM;
  }

  private boolean areManyBehind(ClusterState state, long nowMillis) {
    long behind =
        state.nodes().stream()
            .filter(node -> isUp(node) && hasNetworks(node))
            .filter(node ->
                behindSince(node, progress(state, node.id(), nowMillis), nowMillis).isPresent())
            .count();
    return behind * MASS_LAG_SHARE > state.nodes().size();
  }

  /** Returns since when the node is behind; empty if it is current or still connecting. */
  private OptionalLong behindSince(Node node, TableProgress progress, long nowMillis) {
    OptionalLong away = presence.awaySince(node.id());
    return away.isEmpty() && progress.lags(nowMillis)
        ? OptionalLong.of(progress.progressMillis)
        : away;
  }

  public boolean wantsRound() {
    return !dirtyNodes.isEmpty() || releases.wantsRound();
  }

  /** Stores the changed impairments. Runs before the address allocator, which reads them. */
  public void write(Draft draft, long nowMillis) {
    // Can be shared by all nodes: writing an impairment does not change its inputs.
    Optional<LastTables> tables = Optional.of(new LastTables(draft.state(), releases));
    for (NodeId id : dirtyNodes) {
      Optional<Node> node = draft.state().nodes().get(id);
      if (node.isPresent()) {
        Optional<Impairment> impairment =
            Optional.of(compute(draft.state(), node.get(), nowMillis, tables))
                .filter(found -> !found.equals(Impairment.NONE));
        draft.put(node.get().withBookkeeping(node.get().bookkeeping().withImpairment(impairment)));
      }
    }
    dirtyNodes.clear();
    confirmReleases(draft.state(), nowMillis);
  }

  /** Returns the network change that each node's tasks have missed. */
  public SortedMap<NodeId, MissedChange> missed() {
    return Collections.unmodifiableSortedMap(missed);
  }

  /** Computes the impairment. Without {@code tables} it is only good for detecting a change. */
  private Impairment compute(
      ClusterState state, Node node, long nowMillis, Optional<LastTables> tables) {
    TableProgress progress = progress(state, node.id(), nowMillis);
    boolean hasSession = presence.hasSession(node.id());
    if (!hasNetworks(node) || isGivenUp(state, node, nowMillis)) {
      progress.ackedIndex = state.appliedIndex();
      progress.progressMillis = nowMillis;
      return Impairment.NONE;
    }
    Impairment stored = Impairment.of(node);
    Impairment withFaults =
        presence
            .faults(node.id())
            .map(faults ->
                stored
                    .withEngineUnreachable(faults.engineAway())
                    .withBroken(brokenNetworks(state, faults))
                    .withDisk(faults.disk()))
            .orElse(stored);
    OptionalLong behind = behindSince(node, progress, nowMillis);
    boolean hasExtension =
        areManyBehind
            && isUp(node)
            && !isSuspended(node)
            && !releases.hasAnyAfter(progress.ackedIndex)
            && nowMillis - progress.progressMillis < MASS_LAG_MILLIS;
    if (behind.isPresent() && !hasExtension) {
      progress.isFollowing = false;
      long since = behind.getAsLong();
      return isSuspended(node)
          ? withFaults
          : withFaults.withLastTable(
              tables
                  .map(all -> all.suspend(node, progress.ackedIndex, since))
                  .or(() -> Optional.of(new Impairment.LastTable(0, since, true, Map.of()))));
    }
    if (!hasSession) {
      return withFaults;
    }
    return withFaults.withLastTable(
        progress.isFollowing
            ? Optional.empty()
            : stored.lastTable().map(last -> last.withSuspended(false)));
  }

  private static List<NetworkId> brokenNetworks(ClusterState state, NodeFaults faults) {
    return faults.broken().stream().filter(state.networks()::contains).distinct().sorted().toList();
  }

  private TableProgress progress(ClusterState state, NodeId node, long nowMillis) {
    return progressByNode.computeIfAbsent(
        node, _ -> new TableProgress(state.appliedIndex(), nowMillis));
  }

  private void confirmReleases(ClusterState state, long nowMillis) {
    long index = state.appliedIndex();
    for (Node node : state.nodes()) {
      if (mustConfirm(state, node, nowMillis)) {
        index = Math.min(index, progress(state, node.id(), nowMillis).ackedIndex);
      }
    }
    releases.confirmUpTo(index);
  }

  /** Once found, a missed change counts until the node is back. */
  private void findMissed(ClusterState state, long nowMillis) {
    Map<NodeId, MissedChange> before = Map.copyOf(missed);
    missed.clear();
    LastTables tables = new LastTables(state, releases);
    for (Node node : state.nodes()) {
      Optional<MissedChange> previous = Optional.ofNullable(before.get(node.id()));
      lastTable(node)
          .flatMap(last ->
              tables
                  .missedChange(node, last)
                  .map(text ->
                      new MissedChange(
                          previous.map(MissedChange::sinceMillis).orElse(nowMillis), text))
                  .or(() -> previous))
          .ifPresent(found -> missed.put(node.id(), found));
    }
  }

  /** Returns the last table of a node that is behind but not Down. */
  private static Optional<Impairment.LastTable> lastTable(Node node) {
    return isUp(node) ? Impairment.of(node).lastTable() : Optional.empty();
  }

  private static boolean isUp(Node node) {
    return node.status().state() != NodeState.DOWN;
  }

  /** Returns whether freed addresses wait for this node's confirmation. */
  private static boolean mustConfirm(ClusterState state, Node node, long nowMillis) {
    return hasNetworks(node) && !isSuspended(node) && !isGivenUp(state, node, nowMillis);
  }

  private static boolean hasNetworks(Node node) {
    return node.bookkeeping().network().filter(part -> part.number() != 0).isPresent();
  }

  /** Whether the addresses in the node's last table are reserved, so that it need not confirm. */
  public static boolean isSuspended(Node node) {
    return Impairment.of(node).lastTable().filter(Impairment.LastTable::suspended).isPresent();
  }

  private static boolean isGivenUp(ClusterState state, Node node, long nowMillis) {
    return node.status().state() == NodeState.DOWN
        && (NodeConditions.hasLeft(state, node.id())
            || Orphaning.deadlines(node).anyMatch(at -> at <= nowMillis));
  }
}
