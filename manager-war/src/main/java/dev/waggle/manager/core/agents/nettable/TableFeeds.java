package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.agents.nettable.SwarmTable.Leaving;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.TableDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Sends the network table to each node that reports on networks. Confined to the control thread.
 *
 * <p>The table advances in steps. In a large swarm a step is followed by a pause that grows with
 * what it has sent, and what changes meanwhile goes into one message. Nothing is sent or confirmed
 * between steps, because a message says that the node has all changes up to its index.
 */
public final class TableFeeds {
  private static final int MESSAGES_PER_MILLI = 5;

  /** Sets the pause after a step. Large changes come in bursts, and load every node's kernel. */
  private static final int ROWS_PER_MILLI = 100;

  /** Shorter pauses while connections drain, which takes two or three steps. */
  private static final int ROWS_PER_MILLI_IN_A_DRAIN = 500;

  /** Caps the pause, because tasks wait for their rows to start, and drains time out. */
  private static final long MAX_PAUSE_MILLIS = 2_000;

  /** A new table is built in batches, so that writes and sessions are served in between. */
  private static final int TASKS_PER_STEP = 2_000;

  /** After this time the batches grow, because draining tasks wait for the table. */
  private static final long BUILD_TARGET_MILLIS = 1_000;

  private static final SortedMap<String, Leaving> NONE_LEAVING = Collections.emptySortedMap();

  private final SwarmThrottle pace = new SwarmThrottle();
  private final NodeReports reports;
  private final Impairments impairments;
  private final NodeConnectivity connectivity;
  private final SortedMap<NodeId, TableFeed> feeds = new TreeMap<>();

  /** The streams that have not been sent a table yet, with the digests of their nodes' tables. */
  private final SortedMap<NodeId, Optional<TableDigest>> newStreams = new TreeMap<>();

  private Optional<SwarmTable> table = Optional.empty();
  private long builtByMillis;
  private long epoch;
  private long steppedMillis = Long.MIN_VALUE;

  /** The leader's unreplicated knowledge of the nodes. */
  public interface NodeConnectivity {
    boolean hasSession(NodeId node);

    /** Returns the nodes whose machines have missed a probe, as a set that is never modified. */
    Set<NodeId> unreachableNodes();

    /** Whether the nodes have had the time to find this leader. */
    boolean isSettled(ClusterState state);
  }

  /** A message, its recipients, and the base that they share for delta encoding. */
  public record Delivery(List<NodeId> nodes, Networks message, TableBase base) {
    /** How many rows it puts or removes. */
    public int rows() {
      NetworkTable put = message.put();
      return put.nodes().size()
          + put.services().size()
          + put.members().size()
          + message.removed().size();
    }
  }

  public TableFeeds(NodeReports reports, Impairments impairments, NodeConnectivity connectivity) {
    this.reports = reports;
    this.impairments = impairments;
    this.connectivity = connectivity;
  }

  /** Registers a node's new stream, with the digest of the table that the node has. */
  public void onOpened(NodeId node, Optional<TableDigest> digest) {
    feeds.remove(node);
    newStreams.put(node, digest);
  }

  public void onClosed(NodeId node) {
    feeds.remove(node);
    newStreams.remove(node);
    if (feeds.isEmpty() && newStreams.isEmpty()) {
      table = Optional.empty();
      pace.clear();
    }
  }

  /** Called when the state was replaced. Every stream gets the whole table again. */
  public void onSnapshot() {
    impairments.releases().onRestored();
    reset();
  }

  private void reset() {
    feeds.keySet().forEach(node -> newStreams.put(node, Optional.empty()));
    feeds.clear();
    table = Optional.empty();
  }

  public void onApplied(Applied entry) {
    impairments.releases().onApplied(entry);
    table.ifPresent(rows -> entry.events().forEach(event -> rows.onApplied(event, entry.state())));
  }

  /** Returns the messages to send now, in order. */
  public List<Delivery> deliveries(ClusterState state, Fence fence, long nowMillis) {
    if (!pace.allows(nowMillis)) {
      return List.of();
    }
    steppedMillis = nowMillis;
    List<Delivery> deliveries = step(state, fence, nowMillis);
    long messages = deliveries.stream().mapToLong(one -> one.nodes().size()).sum();
    long rows = deliveries.stream().mapToLong(one -> (long) one.rows() * one.nodes().size()).sum();
    boolean isDraining = table.filter(all -> !all.leaving().isEmpty()).isPresent();
    long pauseMillis =
        messages / MESSAGES_PER_MILLI
            + rows / (isDraining ? ROWS_PER_MILLI_IN_A_DRAIN : ROWS_PER_MILLI);
    pace.pause(feeds.size(), Math.min(pauseMillis, MAX_PAUSE_MILLIS), nowMillis);
    return deliveries;
  }

  /** When a step that was put off is due; {@link Long#MAX_VALUE} if none was. */
  public long nextMillis() {
    return isBuilding() && pace.nextMillis() == Long.MAX_VALUE ? steppedMillis : pace.nextMillis();
  }

  /** Until when the next step may be put off: drains and confirmations wait for it. */
  public long latestStepMillis() {
    return steppedMillis + (isBuilding() ? 0 : MAX_PAUSE_MILLIS);
  }

  private boolean isBuilding() {
    return table.isPresent() && feeds.isEmpty();
  }

  private List<Delivery> step(ClusterState state, Fence fence, long nowMillis) {
    if (epoch != fence.epoch()) {
      epoch = fence.epoch();
      reset(); // an agent may have refused the previous epoch's table
    }
    List<NodeId> starting =
        newStreams.keySet().stream().filter(node -> canBegin(state, node)).toList();
    if (feeds.isEmpty() && starting.isEmpty()) {
      table = Optional.empty();
      return List.of();
    }
    if (feeds.isEmpty() && !build(state, nowMillis)) {
      return List.of();
    }
    starting.forEach(
        node -> feeds.put(node, new TableFeed(newStreams.getOrDefault(node, Optional.empty()))));
    starting.forEach(newStreams::remove);
    starting.forEach(node -> impairments.onFullTableSent(node, nowMillis));
    List<Delivery> deliveries = new ArrayList<>();
    SwarmTable rows = table.orElseThrow();
    if (rows.update(state, connectivity.unreachableNodes()) || !starting.isEmpty()) {
      addChanges(state, rows, fence, deliveries);
      rows.markSent();
    }
    feeds.forEach((node, feed) -> confirm(node, feed, fence, nowMillis));
    impairments.afterConfirmations(state, nowMillis);
    if (!rows.leaving().isEmpty() && connectivity.isSettled(state)) {
      oldestAppliedIndexes(state)
          .ifPresent(indexes -> addDrained(state, rows, indexes, fence, deliveries));
    }
    return deliveries;
  }

  /** Returns whether the table is complete. */
  private boolean build(ClusterState state, long nowMillis) {
    if (table.isEmpty()) {
      table = Optional.of(new SwarmTable(state));
      builtByMillis = nowMillis + BUILD_TARGET_MILLIS;
    }
    int tasks = nowMillis < builtByMillis ? TASKS_PER_STEP : 4 * TASKS_PER_STEP;
    return table.orElseThrow().build(state, connectivity.unreachableNodes(), tasks);
  }

  private void confirm(NodeId node, TableFeed feed, Fence fence, long nowMillis) {
    long applied = reports.appliedIndex(node).orElse(0L);
    if (feed.hasSent(applied)) {
      boolean isCaughtUp = feed.isNewest(applied);
      impairments.onConfirmed(node, isCaughtUp ? fence.index() : applied, isCaughtUp, nowMillis);
    }
  }

  private void addChanges(
      ClusterState state, SwarmTable rows, Fence fence, List<Delivery> deliveries) {
    TableMessages messages =
        new TableMessages(rows, fence, feeds.size() > SwarmThrottle.SMALL_SWARM);
    IdentityHashMap<Networks, Delivery> shared = new IdentityHashMap<>();
    feeds.forEach((node, feed) -> {
      if (state.nodes().contains(node)) {
        Map<String, Leaving> own = rows.leaving().getOrDefault(node, NONE_LEAVING);
        Set<NetworkId> previous = feed.networks();
        feed.next(messages, rows.networksOf(node), own)
            .map(message ->
                shared.computeIfAbsent(
                    message, first -> addDelivery(first, rows.base(first, previous), deliveries)))
            .ifPresent(delivery -> delivery.nodes().add(node));
      }
    });
  }

  private static Delivery addDelivery(Networks message, TableBase base, List<Delivery> deliveries) {
    Delivery delivery = new Delivery(new ArrayList<>(), message, base);
    deliveries.add(delivery);
    return delivery;
  }

  private void addDrained(
      ClusterState state,
      SwarmTable rows,
      Map<NetworkId, Long> indexes,
      Fence fence,
      List<Delivery> deliveries) {
    Predicate<Leaving> isDrained =
        member ->
            member.row().addresses().stream()
                .allMatch(
                    at -> indexes.getOrDefault(at.network(), Long.MAX_VALUE) >= member.since());
    rows.leaving()
        .forEach((node, own) -> {
          TableFeed feed = feeds.get(node);
          if (feed != null && state.nodes().contains(node)) {
            feed.drainNotice(own.values(), isDrained, fence)
                .map(message -> new Delivery(List.of(node), message, TableBase.NONE))
                .ifPresent(deliveries::add);
          }
        });
  }

  /** Waits until a node's first report is stored, so that its table includes the node itself. */
  private boolean canBegin(ClusterState state, NodeId id) {
    return reports.appliedIndex(id).isPresent()
        && state
            .nodes()
            .get(id)
            .filter(node -> node.bookkeeping().network().isPresent())
            .isPresent();
  }

  /**
   * Returns the connected nodes that balance traffic, which a draining task waits for. A suspended
   * node may never catch up, and would delay every stop.
   */
  private List<NodeId> balancers(ClusterState state) {
    return state.nodes().stream()
        .filter(node ->
            node.bookkeeping().network().filter(part -> part.reported().overlayReady()).isPresent())
        .filter(node -> !Impairments.isSuspended(node))
        .map(Node::id)
        .filter(connectivity::hasSession)
        .toList();
  }

  /**
   * Returns, for each network, the oldest table index that any of its load-balancing nodes has
   * applied. Empty while such a node has been sent no table, because its networks are unknown.
   */
  private Optional<Map<NetworkId, Long>> oldestAppliedIndexes(ClusterState state) {
    Map<NetworkId, Long> oldest = new HashMap<>();
    for (NodeId node : balancers(state)) {
      TableFeed feed = feeds.get(node);
      if (feed == null) {
        return Optional.empty();
      }
      long applied = reports.appliedIndex(node).orElse(0L);
      feed.networks().forEach(network -> oldest.merge(network, applied, Math::min));
    }
    return Optional.of(oldest);
  }
}
