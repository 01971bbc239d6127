package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.dispatch.AgentDispatch.Stream;
import dev.waggle.manager.core.agents.nettable.SwarmThrottle;
import dev.waggle.manager.core.agents.nettable.TableFeeds;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.ImageQuestion;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.NetworkReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The leader's open assignment streams. Confined to the control thread. It collects the nodes that
 * applied entries affect, so an entry costs nothing for other nodes. Work that visits all streams
 * is done in sweeps, which run after a change and are throttled by a {@link SwarmThrottle}.
 */
public final class SessionFeeds {

  /** Limits concurrent renewals in a root rotation: each costs handshakes and writes. */
  private static final int MAX_RENEWALS = 30;

  private static final int SWEPT_PER_MILLI = 10;

  /** All streams share one keep-alive, because no agent version reads its sequence number. */
  private static final ManagerMessage KEEP_ALIVE = new ManagerMessage.KeepAlive(0);

  /**
   * Keep-alives slow down only when idle, because a busy leader may stall and delay them further.
   */
  private static final int IDLE_AFTER_SECONDS = 10;

  /** A network table with this many rows may take seconds to reach all nodes. */
  private static final int LARGE_TABLE = 1_000;

  private static final long LARGE_TABLE_MILLIS = 20_000;

  private final SwarmThrottle sweeps = new SwarmThrottle();
  private final ImageCleanup cleanup = new ImageCleanup();
  private final EarlyCheckRule earlyCheckRule = new EarlyCheckRule();
  private final Dispatcher dispatcher;
  private final TableFeeds tables;
  private final PullFeed pulls;
  private final SortedMap<NodeId, OpenStream> streams = new TreeMap<>();
  private final SortedSet<NodeId> affected = new TreeSet<>();
  private boolean nodesDirty;
  private boolean batching;
  private long term;
  private boolean wantsSweep;
  private long sweptRevision;
  private long secondsWithoutEntry;

  /** One session's stream, and what has been sent on it. */
  private static final class OpenStream {
    private final SessionId session;
    private final Stream stream;
    private final AssignmentFeed feed;
    private List<ManagerAddress> managers = List.of();
    private List<NodeId> colocated = List.of();
    private Optional<Role> role = Optional.empty();
    private Optional<String> trust = Optional.empty();
    private long appliedTable;
    private int idleSeconds = 1;
    private long imageQuestion;
    private final VolumeFeed volumes = new VolumeFeed();

    /**
     * A large network table delays the messages behind it. For each one in transit, maps the last
     * sequence number before it to the time until which that lag is tolerated.
     */
    private final SortedMap<Long, Long> lagAllowances = new TreeMap<>();

    OpenStream(SessionId session, Stream stream, AssignmentFeed feed) {
      this.session = session;
      this.stream = stream;
      this.feed = feed;
    }
  }

  public SessionFeeds(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.pulls = new PullFeed(dispatcher.pulls());
    this.tables = new TableFeeds(dispatcher.reports(), dispatcher.impairments(), dispatcher);
  }

  /** Closes the streams of the previous term. */
  public void newTerm(long newTerm) {
    closeAll();
    term = newTerm;
  }

  /** Records which nodes an applied entry affects, for the next send. */
  public void onApplied(Applied entry) {
    tables.onApplied(entry);
    secondsWithoutEntry = 0;
    wantsSweep = true;
    List<ClusterEvent> events = entry.events();
    AssignmentPlanner.affectedNodes(events, entry.state().hasRegistrySecrets()).stream()
        .filter(streams::containsKey)
        .forEach(affected::add);
    if (events.stream().anyMatch(e -> e.ref().kind() == ObjectKind.CLUSTER)) {
      affected.addAll(streams.keySet()); // the epoch may have changed
      nodesDirty = true; // or the step of a root rotation
    }
    if (events.stream().anyMatch(AssignmentPlanner::affectsAllNodes)) {
      affected.addAll(streams.keySet());
    }
    VolumeFeed.affectedNodes(entry).forEach(affected::add);
    nodesDirty |= events.stream().anyMatch(e -> e.ref().kind() == ObjectKind.NODE);
  }

  /** Marks all nodes as affected, after the state was replaced by a snapshot. */
  public void onSnapshot() {
    tables.onSnapshot();
    affected.addAll(streams.keySet());
    nodesDirty = true;
  }

  /** Sends the complete set; a second stream of the session takes the place of the first. */
  public void open(NodeId node, SessionId session, Stream stream, ClusterState state) {
    close(node);
    OpenStream opened =
        new OpenStream(session, stream, new AssignmentFeed(node, term, earlyCheckRule));
    streams.put(node, opened);
    pulls.onOpened(node);
    tables.onOpened(node, dispatcher.takeTableDigest(node));
    nodesDirty = true;
    affected.add(node);
    deliver(node, opened, opened.feed.completeSet(state));
  }

  /** Sequence of the last message that should have reached the node; 0 without a stream. */
  public long sequence(NodeId node, long nowMillis) {
    OpenStream found = streams.get(node);
    if (found == null) {
      return 0;
    }
    found.lagAllowances.values().removeIf(untilMillis -> untilMillis <= nowMillis);
    return found.lagAllowances.isEmpty() ? found.feed.sequence() : found.lagAllowances.firstKey();
  }

  /** Records the node's applied network table, and other nodes' containers on its engine. */
  public void onHeartbeat(NodeId node, Heartbeat heartbeat) {
    OpenStream found = streams.get(node);
    if (found != null) {
      long applied = heartbeat.network().map(NetworkReport::applied).orElse(0L);
      wantsSweep |= found.appliedTable != applied;
      nodesDirty |= !found.colocated.equals(heartbeat.beside());
      found.appliedTable = applied;
      found.colocated = heartbeat.beside();
      heartbeat.pulls().ifPresent(_ -> pulls.onReports(node));
      found.idleSeconds = heartbeat.patience().map(SessionFeeds::idleSeconds).orElse(1);
    }
  }

  /** Returns the seconds between keep-alives: at most two fifths of the agent's timeout. */
  private static int idleSeconds(Duration timeout) {
    return timeout.toSeconds() >= 8 ? 3 : timeout.toSeconds() >= 5 ? 2 : 1;
  }

  /** Tells the node which of its images are unused. Returns false for a repeated or stale query. */
  public boolean answer(NodeId node, ImageQuestion question, ClusterState state) {
    OpenStream found = streams.get(node);
    if (found == null
        || !dispatcher.isCurrent(node, found.session)
        || question.number() <= found.imageQuestion) {
      return false;
    }
    found.imageQuestion = question.number();
    deliver(node, found, cleanup.answer(state, term, node, question));
    return true;
  }

  /**
   * Sends each session its changes.
   *
   * @param moreFollows whether further entries of the same round are being written. A large swarm
   *     then waits for them, up to the network table's maximum delay: each entry would cost a
   *     message to every node, and hold up the next entry
   */
  public void send(ClusterState state, boolean moreFollows, long nowMillis) {
    boolean sessionsChanged = sweptRevision != dispatcher.revision();
    wantsSweep |= sessionsChanged || nodesDirty || tables.nextMillis() < Long.MAX_VALUE;
    boolean isSweepDue = wantsSweep && sweeps.allows(nowMillis);
    batching =
        moreFollows
            && streams.size() > SwarmThrottle.SMALL_SWARM
            && nowMillis < tables.latestStepMillis();
    if (isSweepDue && sessionsChanged) {
      sweptRevision = dispatcher.revision();
      endStreamsWithoutSession();
    }
    if (!batching) {
      sendAssignments(state);
    }
    if (isSweepDue) {
      if (!batching) {
        sweep(state, nowMillis);
      }

      sweeps.pause(streams.size(), streams.size() / SWEPT_PER_MILLI, nowMillis);
    }
  }

  private void sendAssignments(ClusterState state) {
    for (NodeId node : affected) {
      currentStream(node).ifPresent(stream -> sendChanges(node, stream, state));
    }
    affected.clear();
    pulls.send(
        state,
        term,
        (node, orders) -> currentStream(node).ifPresent(stream -> deliver(node, stream, orders)));
  }

  private Optional<OpenStream> currentStream(NodeId node) {
    return Optional.ofNullable(streams.get(node))
        .filter(stream -> dispatcher.isCurrent(node, stream.session));
  }

  private void sweep(ClusterState state, long nowMillis) {
    wantsSweep = false;
    if (nodesDirty) {
      nodesDirty = false;
      sendManagers(AssignmentPlanner.managers(state));
      sendRemovedNodes(state);
      state
          .cluster()
          .ifPresent(cluster -> requestRenewals(state, cluster.bookkeeping().trustMark()));
    }
    if (!streams.isEmpty()) {
      sendTables(state, nowMillis);
    }
  }

  private void sendTables(ClusterState state, long nowMillis) {
    for (TableFeeds.Delivery pending :
        tables.deliveries(state, AssignmentPlanner.fence(state, term), nowMillis)) {
      for (NodeId node : pending.nodes()) {
        OpenStream stream = streams.get(node);
        if (stream != null) {
          if (pending.rows() >= LARGE_TABLE) {
            stream.lagAllowances.put(stream.feed.sequence(), nowMillis + LARGE_TABLE_MILLIS);
          }
          deliver(node, stream, pending.message(), pending.base());
        }
      }
    }
  }

  private void endStreamsWithoutSession() {
    List<NodeId> stale =
        streams.entrySet().stream()
            .filter(entry -> !dispatcher.isCurrent(entry.getKey(), entry.getValue().session))
            .map(SortedMap.Entry::getKey)
            .toList();
    stale.forEach(this::close);
  }

  private void sendChanges(NodeId node, OpenStream stream, ClusterState state) {
    stream.feed.next(state).ifPresent(message -> deliver(node, stream, message));
    Optional<Role> role = state.nodes().get(node).map(Node::role);
    if (role.isPresent() && !role.equals(stream.role)) {
      stream.role = role;
      deliver(node, stream, new ManagerMessage.RoleAssigned(role.get(), stream.trust));
    }
    state
        .nodes()
        .get(node)
        .flatMap(found -> stream.volumes.next(state, found, term))
        .ifPresent(orders -> deliver(node, stream, orders));
  }

  /** Asks the next batch of nodes with outdated CA trust to renew their certificates. */
  private void requestRenewals(ClusterState state, String trust) {
    Optional<String> wanted = Optional.of(trust);
    List<Node> due =
        state.nodes().stream()
            .filter(
                node -> node.bookkeeping().trust().filter(held -> !held.equals(trust)).isPresent())
            .filter(node -> streams.containsKey(node.id()))
            .limit(MAX_RENEWALS)
            .toList();
    for (Node node : due) {
      OpenStream stream = streams.get(node.id());
      if (stream != null && !stream.trust.equals(wanted)) {
        stream.trust = wanted;
        deliver(node.id(), stream, new ManagerMessage.RoleAssigned(node.role(), wanted));
      }
    }
  }

  /** Sends the current managers, which an agent needs to find the next leader. */
  private void sendManagers(List<ManagerAddress> current) {
    new TreeMap<>(streams)
        .forEach((node, stream) -> {
          if (!stream.managers.equals(current)) {
            stream.managers = current;
            deliver(node, stream, new ManagerMessage.ManagersChanged(current));
          }
        });
  }

  private void sendRemovedNodes(ClusterState state) {
    new TreeMap<>(streams)
        .forEach((node, stream) ->
            stream
                .feed
                .removalNotice(state, stream.colocated)
                .ifPresent(message -> deliver(node, stream, message)));
  }

  /**
   * Sends keep-alives; called each second. They must come from the control thread, to prove that
   * the leader works: an agent that receives them does not switch to a later epoch.
   */
  public void keepAlive() {
    secondsWithoutEntry++;
    wantsSweep = true; // the sweep records that the nodes still have the newest table
    new TreeMap<>(streams)
        .forEach((node, stream) -> {
          int interval = secondsWithoutEntry > IDLE_AFTER_SECONDS ? stream.idleSeconds : 1;
          stream.stream.setKeepAliveInterval(interval);
          if (secondsWithoutEntry % interval == 0 && dispatcher.isCurrent(node, stream.session)) {
            deliver(node, stream, KEEP_ALIVE);
          }
        });
  }

  /** When to {@link #send} at the latest; {@link Long#MAX_VALUE} if nothing was put off. */
  public long nextMillis() {
    long nextSweep = sweeps.nextMillis();
    long pending = batching ? tables.latestStepMillis() : tables.nextMillis();
    return nextSweep < Long.MAX_VALUE ? nextSweep : pending;
  }

  private void deliver(NodeId node, OpenStream stream, ManagerMessage message) {
    deliver(node, stream, message, TableBase.NONE);
  }

  private void deliver(NodeId node, OpenStream stream, ManagerMessage message, TableBase base) {
    if (!stream.stream.offer(message, base)) {
      close(node);
      dispatcher.onDisconnect(node, stream.session);
    }
  }

  private void close(NodeId node) {
    tables.onClosed(node);
    Optional.ofNullable(streams.remove(node)).ifPresent(closed -> closed.stream.close());
  }

  public void closeAll() {
    streams.values().forEach(stream -> stream.stream.close());
    streams.keySet().forEach(tables::onClosed);
    streams.clear();
    sweeps.clear();
    batching = false;
    affected.clear();
  }
}
