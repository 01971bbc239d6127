package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Releases;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.NodeFaults;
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
 * that falls behind is <em>sealed</em>: the addresses and VXLAN ids that its last table may contain
 * are reserved for their owners. Confined to the control thread.
 *
 * <ul>
 *   <li>following → sealed: it has no session, or has applied no pending change for 15 s
 *   <li>sealed → unsealed: it opens a session
 *   <li>unsealed → sealed: it falls behind again; both reservations count
 *   <li>sealed, unsealed → following: it has applied the whole table of this session
 *   <li>any → no impairment: it has left the swarm, or has been Down for a day
 * </ul>
 *
 * A freed address goes to another service only after all nodes that are not sealed have confirmed.
 *
 * <p>When many nodes of a large swarm lag, the leader is the bottleneck, and sealing them would add
 * load. So they get five minutes, unless an address is freed: only a stored seal tells the next
 * leader not to reuse that address.
 */
public final class Impairments {
  private static final long LAG_MILLIS = 15_000;
  private static final long CHECK_INTERVAL = 200;
  private static final long MISSED_EVERY = 1_000;

  /** The search for missed changes visits every task, so in a large state it is rarer. */
  private static final long TASKS_PER_MILLI = 2;

  /** The longer timeout applies if more than one node in this many lags. */
  private static final int MASS_LAG_SHARE = 10;

  private static final long MASS_LAG_MILLIS = 300_000;

  private final Releases releases = new Releases();
  private final Presence presence;
  private final Map<NodeId, Standing> standings = new HashMap<>();
  private final SortedSet<NodeId> due = new TreeSet<>();
  private final SortedMap<NodeId, Missed> missed = new TreeMap<>();
  private long checkedMillis;
  private long missedMillis;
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
  public record Missed(long sinceMillis, String text) {}

  private static final class Standing {
    private long knownIndex;
    private long progressMillis;

    /** When the node was sent its first table of this term, or else opened its session. */
    private OptionalLong pendingSinceMillis = OptionalLong.empty();

    private boolean wasSentTable;

    /** Whether the node has confirmed no table in its session yet. */
    private boolean isNew = true;

    /** Whether the node has confirmed a table since it opened its session or was sealed. */
    private boolean follows;

    Standing(long knownIndex, long nowMillis) {
      this.knownIndex = knownIndex;
      this.progressMillis = nowMillis;
    }

    /** A node that has not connected yet does not lag: {@link Presence} limits that wait. */
    boolean lags(long nowMillis) {
      return nowMillis - Math.max(progressMillis, pendingSinceMillis.orElse(nowMillis))
          >= LAG_MILLIS;
    }
  }

  public Impairments(Presence presence) {
    this.presence = presence;
  }

  public Releases releases() {
    return releases;
  }

  /** Whether the node's tasks get traffic only where their service has no better ones. */
  static boolean isDoubted(Node node) {
    Impairment impairment = Impairment.of(node);
    return impairment.blind()
        || impairment.lastTable().isPresent()
        || node.status().state() == NodeState.DISCONNECTED;
  }

  public void newTerm(ClusterState state, long nowMillis) {
    standings.clear();
    due.clear();
    missed.clear();
    areManyBehind = false;
    long assumed = releases.assumedIndex(state);
    state.nodes().keys().forEach(id -> standings.put(id, new Standing(assumed, nowMillis)));
    releases.confirmedUpTo(assumed);
  }

  /** Restarts all lag timeouts, after this process was paused. */
  public void resetTimeouts(long nowMillis) {
    standings.values().forEach(standing -> standing.progressMillis = nowMillis);
  }

  /** Called when the node opens a session, before it is sent any table. */
  public void opened(ClusterState state, Node node, long nowMillis) {
    Standing standing = standing(state, node.id(), nowMillis);
    standing.isNew = true;
    standing.follows = false;
    standing.pendingSinceMillis = OptionalLong.of(standing.pendingSinceMillis.orElse(nowMillis));
    if (!isCounted(state, node, nowMillis)) {
      standing.knownIndex = state.appliedIndex();
      standing.progressMillis = nowMillis;
    }
    due.add(node.id());
  }

  /** Restarts the lag timer only once per term, so that a node cannot evade it by reconnecting. */
  void sentWhole(NodeId node, long nowMillis) {
    Standing standing = standings.get(node);
    if (standing != null && !standing.wasSentTable) {
      standing.wasSentTable = true;
      standing.pendingSinceMillis = OptionalLong.of(nowMillis);
    }
  }

  public void reported(NodeId node) {
    due.add(node);
  }

  /** The node has applied the whole table of its session, and all changes up to that index. */
  void confirmed(NodeId node, long index, boolean isAll, long nowMillis) {
    Standing standing = standings.get(node);
    if (standing != null && (isAll || standing.isNew || index > standing.knownIndex)) {
      if (!standing.follows) {
        due.add(node);
      }
      standing.progressMillis = nowMillis;
      standing.knownIndex = index;
      standing.isNew = false;
      standing.follows = true;
    }
  }

  /** Called after each batch of confirmations, to release the addresses that waited for them. */
  void confirmedAll(ClusterState state, long nowMillis) {
    if (releases.isAwaited()) {
      confirm(state, nowMillis);
    }
  }

  public void tick(ClusterState state, long nowMillis) {
    if (nowMillis - checkedMillis >= CHECK_INTERVAL) {
      checkedMillis = nowMillis;
      standings.keySet().removeIf(id -> !state.nodes().contains(id));
      areManyBehind = isLarge(state) && areManyBehind(state, nowMillis);
      state.nodes().stream()
          .filter(
              node -> !wanted(state, node, nowMillis, Optional.empty()).equals(Impairment.of(node)))
          .forEach(node -> due.add(node.id()));
      missed
          .keySet()
          .removeIf(id -> state.nodes().get(id).flatMap(Impairments::lastTable).isEmpty());
    }
    if (nowMillis - missedMillis
        >= Math.max(MISSED_EVERY, state.tasks().size() / TASKS_PER_MILLI)) {
      missedMillis = nowMillis;
      findMissed(state, nowMillis);
    }
  }

  private static boolean isLarge(ClusterState state) {
    return state.nodes().size() > Pace.FEW_NODES;
  }

  private boolean areManyBehind(ClusterState state, long nowMillis) {
    long behind =
        state.nodes().stream()
            .filter(node -> isUp(node) && hasNetworks(node))
            .filter(
                node ->
                    behindSince(node, standing(state, node.id(), nowMillis), nowMillis).isPresent())
            .count();
    return behind * MASS_LAG_SHARE > state.nodes().size();
  }

  /** Returns since when the node is behind; empty if it is current or still connecting. */
  private OptionalLong behindSince(Node node, Standing standing, long nowMillis) {
    OptionalLong away = presence.awaySince(node.id());
    return away.isEmpty() && standing.lags(nowMillis)
        ? OptionalLong.of(standing.progressMillis)
        : away;
  }

  public boolean wantsRound() {
    return !due.isEmpty() || releases.wantsRound();
  }

  /** Stores the changed impairments. Runs before the address allocator, which reads them. */
  public void write(Draft draft, long nowMillis) {
    // Can be shared by all nodes: writing an impairment does not change its inputs.
    Optional<LastTables> tables = Optional.of(new LastTables(draft.state(), releases));
    for (NodeId id : due) {
      Optional<Node> node = draft.state().nodes().get(id);
      if (node.isPresent()) {
        Optional<Impairment> impairment =
            Optional.of(wanted(draft.state(), node.get(), nowMillis, tables))
                .filter(found -> !found.equals(Impairment.NONE));
        draft.put(node.get().withBookkeeping(node.get().bookkeeping().withImpairment(impairment)));
      }
    }
    due.clear();
    confirm(draft.state(), nowMillis);
  }

  /** Returns the network change that each node's tasks have missed. */
  public SortedMap<NodeId, Missed> missed() {
    return Collections.unmodifiableSortedMap(missed);
  }

  /** Computes the impairment. Without {@code tables} it is only good for detecting a change. */
  private Impairment wanted(
      ClusterState state, Node node, long nowMillis, Optional<LastTables> tables) {
    Standing standing = standing(state, node.id(), nowMillis);
    boolean hasSession = presence.hasSession(node.id());
    if (!hasNetworks(node) || isGivenUp(state, node, nowMillis)) {
      standing.knownIndex = state.appliedIndex();
      standing.progressMillis = nowMillis;
      return Impairment.NONE;
    }
    Impairment stored = Impairment.of(node);
    Impairment said =
        presence
            .faults(node.id())
            .map(faults -> stored.withBlind(faults.engineAway()).withBroken(known(state, faults)))
            .orElse(stored);
    OptionalLong behind = behindSince(node, standing, nowMillis);
    boolean hasExtension =
        areManyBehind
            && isUp(node)
            && !isSealed(node)
            && !releases.hasAnyAfter(standing.knownIndex)
            && nowMillis - standing.progressMillis < MASS_LAG_MILLIS;
    if (behind.isPresent() && !hasExtension) {
      standing.follows = false;
      long since = behind.getAsLong();
      return isSealed(node)
          ? said
          : said.withLastTable(
              tables
                  .map(all -> all.seal(node, standing.knownIndex, since))
                  .or(() -> Optional.of(new Impairment.LastTable(0, since, true, Map.of()))));
    }
    if (!hasSession) {
      return said;
    }
    return said.withLastTable(
        stored.lastTable().filter(last -> !standing.follows).map(last -> last.withSealed(false)));
  }

  private static List<NetworkId> known(ClusterState state, NodeFaults faults) {
    return faults.broken().stream().filter(state.networks()::contains).distinct().sorted().toList();
  }

  private Standing standing(ClusterState state, NodeId node, long nowMillis) {
    return standings.computeIfAbsent(node, id -> new Standing(state.appliedIndex(), nowMillis));
  }

  private void confirm(ClusterState state, long nowMillis) {
    long index = state.appliedIndex();
    for (Node node : state.nodes()) {
      if (isCounted(state, node, nowMillis)) {
        index = Math.min(index, standing(state, node.id(), nowMillis).knownIndex);
      }
    }
    releases.confirmedUpTo(index);
  }

  /** Once found, a missed change counts until the node is back. */
  private void findMissed(ClusterState state, long nowMillis) {
    Map<NodeId, Missed> before = Map.copyOf(missed);
    missed.clear();
    LastTables tables = new LastTables(state, releases);
    for (Node node : state.nodes()) {
      Optional<Missed> known = Optional.ofNullable(before.get(node.id()));
      lastTable(node)
          .flatMap(
              last ->
                  tables
                      .missed(node, last)
                      .map(
                          text ->
                              new Missed(known.map(Missed::sinceMillis).orElse(nowMillis), text))
                      .or(() -> known))
          .ifPresent(found -> missed.put(node.id(), found));
    }
  }

  /** Returns the last table of a node that is behind but not Down. */
  private static Optional<Impairment.LastTable> lastTable(Node node) {
    return Impairment.of(node).lastTable().filter(last -> isUp(node));
  }

  private static boolean isUp(Node node) {
    return node.status().state() != NodeState.DOWN;
  }

  /** Returns whether freed addresses wait for this node's confirmation. */
  private static boolean isCounted(ClusterState state, Node node, long nowMillis) {
    return hasNetworks(node) && !isSealed(node) && !isGivenUp(state, node, nowMillis);
  }

  private static boolean hasNetworks(Node node) {
    return node.bookkeeping().network().filter(part -> part.number() != 0).isPresent();
  }

  /** Whether the addresses in the node's last table are reserved, so that it need not confirm. */
  public static boolean isSealed(Node node) {
    return Impairment.of(node).lastTable().filter(Impairment.LastTable::sealed).isPresent();
  }

  private static boolean isGivenUp(ClusterState state, Node node, long nowMillis) {
    return node.status().state() == NodeState.DOWN
        && (NodeStanding.hasLeft(state, node.id())
            || Orphaning.instants(node).anyMatch(at -> at <= nowMillis));
  }
}
