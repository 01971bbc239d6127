package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.Impairments;
import dev.waggle.manager.core.agents.nettable.NodeReports;
import dev.waggle.manager.core.agents.nettable.TableFeeds;
import dev.waggle.manager.core.deciders.update.ImagePulls;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import dev.waggle.manager.core.state.Releases;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.SoftState;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.usage.UsageCollector;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeFaults;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.network.TableDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * The leader's side of all sessions, and the decider that writes which nodes are Down. Touched by
 * the control thread only; times are cluster time in milliseconds.
 *
 * <p>Sessions and reports are commands: they are answered only after a log entry of this term was
 * applied, so an agent never acts on a deposed leader's state. Heartbeats and probes are events,
 * and only what they change is ever written.
 */
public final class Dispatcher implements SoftState, Decider, TableFeeds.NodeConnectivity {

  private final NodeId localNode;
  private final Sessions sessions = new Sessions();
  private final NodeLiveness liveness = new NodeLiveness();
  private final NodeReports reports = new NodeReports();
  private final UsageCollector usage = new UsageCollector();
  private final ImagePulls pulls = new ImagePulls(this::takesTasks, this::isSettled);
  private final WriteBudget budget = new WriteBudget();
  private final DegradedNodes degraded = new DegradedNodes(sessions, liveness);
  private final RejoinBarrier barrier = new RejoinBarrier();
  private final RefusedNodes refused = new RefusedNodes();
  private final Map<NodeId, TableDigest> tableDigests = new HashMap<>();
  private final LiveStatusCache statusCache = new LiveStatusCache();
  private long revision;
  private long term;
  private long termSinceMillis;
  private long nowMillis;
  private boolean readinessChanged;
  private boolean settling;

  public Dispatcher(NodeId localNode) {
    this.localNode = localNode;
  }

  /** Sets the Raft term that messages to agents carry. */
  public void setTerm(long newTerm) {
    term = newTerm;
  }

  public enum HeartbeatResult {
    ACCEPTED,
    /** The session is not current in this term. The agent must open a new one. */
    NO_SESSION,
    /** The agent made no progress on its stream for three heartbeats, and must reconnect. */
    TOO_FAR_BEHIND
  }

  /**
   * Opens a session, and makes the node ready.
   *
   * @param address the agent's source address, without port
   * @return {@link ManagerMessage.SessionStarted}, or {@link ManagerMessage.NodeRemoved} for a node
   *     that was removed, or {@link ManagerMessage.LaterLife} for one that still follows an earlier
   *     epoch
   */
  public Command<ManagerMessage> open(Hello rawHello, String address) {
    return (draft, context) -> {
      Hello hello =
          ReportLimits.hello(rawHello); // inside the command, an exception fails only this request
      if (followsEarlierEpoch(hello, draft.state())) {
        return announceLaterEpoch(hello, draft.state(), context);
      }
      if (RejoinBarrier.belongsToOriginal(draft.state(), hello)) {
        return Verdict.refused(RejoinBarrier.ORIGINAL_RUNNING);
      }
      Optional<Node> node = draft.state().nodes().get(hello.nodeId());
      if (node.isEmpty()) {
        return unknownNode(draft.state(), hello.nodeId());
      }
      Optional<Rejection> refusal = refusal(hello, context);
      if (refusal.isPresent()) {
        return Verdict.refused(refusal.get());
      }
      if (!barrier.admits(draft.state(), node.get())) {
        liveness.onHeartbeat(hello.nodeId(), context.clusterMillis());
        return Verdict.refused(RejoinBarrier.WAIT);
      }
      NodeRegistration.register(draft, node.get(), hello, address, context);
      SessionId id = new SessionId(context.freshId());
      reports.forget(hello.nodeId());
      refused.forget(hello.nodeId());
      tableDigests.remove(hello.nodeId());
      hello.table().ifPresent(digest -> tableDigests.put(hello.nodeId(), digest));
      degraded.onSessionOpened(draft.state(), node.get(), context.clusterMillis());
      if (Impairments.isSuspended(node.get())) {
        draft.markDirty(hello.nodeId()); // so that Impairments clears the flag in this round
      }
      sessions.open(hello.nodeId(), id, hello.processId(), context.clusterMillis());
      pulls.onNodesChanged();
      liveness.onHeartbeat(hello.nodeId(), context.clusterMillis());
      return Verdict.accepted(
          new ManagerMessage.SessionStarted(
              AgentMessage.FORMAT,
              id,
              Duration.ofMillis(HeartbeatTimeouts.of(draft.state()).heartbeatMillis()),
              AssignmentPlanner.managers(draft.state()),
              Optional.of(draft.state().nodes().size()),
              true));
    };
  }

  /**
   * Refuses a member whose release does not work with this one. Every release takes this answer as
   * a reason to try again. The node keeps its tasks meanwhile, as one that was stopped does.
   */
  public Optional<Rejection> refuseRelease(ClusterState state, Hello hello, long atMillis) {
    Optional<Node> member = state.nodes().get(hello.nodeId());
    Optional<String> why =
        member.flatMap(node -> Release.refusal(node.displayName(), hello.version()));
    if (why.isPresent() && !sessions.has(hello.nodeId())) {
      refused.onRefused(member.get(), hello.version(), why.get(), atMillis);
      liveness.onRefused(hello.nodeId(), hello.bootId().orElse(""), atMillis);
      revision++;
    }
    return why.map(Rejection::failedPrecondition);
  }

  /** Ends the node's session, so that its agent says hello again. */
  public void endSession(NodeId node) {
    sessions.close(node);
  }

  private static boolean followsEarlierEpoch(Hello hello, ClusterState state) {
    return state
        .cluster()
        .filter(swarm -> hello.epoch().orElse(Long.MAX_VALUE) < swarm.bookkeeping().epoch())
        .isPresent();
  }

  /**
   * Tells the node that the swarm was recreated, and counts it as alive. Opens no session, because
   * the node's old swarm may still be running.
   */
  private Verdict<ManagerMessage> announceLaterEpoch(
      Hello hello, ClusterState state, DecisionContext context) {
    if (state.nodes().contains(hello.nodeId())) {
      liveness.onHeartbeat(hello.nodeId(), context.clusterMillis());
    }
    return Verdict.accepted(
        new ManagerMessage.LaterLife(
            state.cluster().map(swarm -> swarm.bookkeeping().epoch()).orElse(0L)));
  }

  private Verdict<ManagerMessage> unknownNode(ClusterState state, NodeId node) {
    return state.wasRemoved(node)
        ? Verdict.accepted(AssignmentPlanner.removalNotice(state, term))
        : Verdict.refused(new Rejection.ByStore(StoreCode.NOT_FOUND, "node not found"));
  }

  private Optional<Rejection> refusal(Hello hello, DecisionContext context) {
    if (hello.format() != AgentMessage.FORMAT) {
      return Optional.of(
          Rejection.failedPrecondition(
              "this manager uses agent protocol version "
                  + AgentMessage.FORMAT
                  + ", not "
                  + hello.format()));
    }
    long cutoffMillis = context.clusterMillis() - liveness.timeouts().lateMillis();
    if (sessions.isHeldByAnother(hello.nodeId(), hello.processId(), cutoffMillis)) {
      sessions.onCloneAttempt(hello.nodeId(), context.clusterMillis());
      return Optional.of(
          Rejection.failedPrecondition(
              "another process has the session of node "
                  + hello.nodeId()
                  + "; if its disk was copied, remove the copy"));
    }
    return Optional.empty();
  }

  /**
   * Returns the command that stores a node's task statuses and its stop or leave notice.
   *
   * @param onPostponed called if a status exceeds the write budget; the node must send it again
   * @return the number of statuses that changed something
   */
  public Command<Integer> report(
      NodeId node, SessionId session, Statuses statuses, Runnable onPostponed) {
    return (draft, context) -> {
      if (!sessions.isCurrent(node, session)) {
        return Verdict.refused(Rejection.invalidArgument("session invalid"));
      }
      NodeDeparture.onStopNotice(draft, node, statuses, context);
      return StatusIngest.store(draft, node, statuses.updates(), context, budget, onPostponed);
    };
  }

  /** Whether the node's budget has room for the log entry of this report. */
  public boolean admits(
      ClusterState state, NodeId node, SessionId session, Statuses statuses, long atMillis) {
    return sessions.isCurrent(node, session)
        ? budget.admits(state, node, statuses, atMillis)
        : budget.spend(state, node, WriteBudget.Cost.SESSION, atMillis);
  }

  public UsageCollector usage() {
    return usage;
  }

  public ImagePulls pulls() {
    return pulls;
  }

  public WriteBudget budget() {
    return budget;
  }

  /**
   * @param sentSequence the sequence number of the session's last assignment message
   */
  public HeartbeatResult heartbeat(
      NodeId node, SessionId session, Heartbeat heartbeat, long sentSequence, long atMillis) {
    if (!sessions.isCurrent(node, session)) {
      return HeartbeatResult.NO_SESSION;
    }
    liveness.onHeartbeat(node, atMillis);
    heartbeat
        .network()
        .ifPresentOrElse(
            report -> reports.onReport(node, report), () -> reports.onMissingReport(node));
    degraded.onHeartbeat(node, heartbeat.faults().orElse(NodeFaults.NONE), atMillis);
    heartbeat.pulls().ifPresent(all -> pulls.onReports(node, all, atMillis));
    boolean wasReady = takesTasks(node);
    boolean keepsSession = sessions.onHeartbeat(node, heartbeat, sentSequence, atMillis);
    readinessChanged |= takesTasks(node) != wasReady;
    return keepsSession ? HeartbeatResult.ACCEPTED : HeartbeatResult.TOO_FAR_BEHIND;
  }

  /**
   * Returns the digest of the node's network table from its hello, once: it is stale afterwards.
   */
  Optional<TableDigest> takeTableDigest(NodeId node) {
    return Optional.ofNullable(tableDigests.remove(node));
  }

  /** Ends the session of an agent that disconnected. That alone does not make the node Down. */
  public void onDisconnect(NodeId node, SessionId session) {
    sessions.close(node, session);
  }

  /**
   * Records Raft contact with a manager. Silence before this term counts as three missed heartbeats
   * at most. So the node is probed at once, but its agent, which may run even if Raft does not, has
   * time to find this leader.
   */
  public void onRaftContact(NodeId manager, long atMillis) {
    liveness.onRaftContact(
        manager, Math.max(atMillis, termSinceMillis - liveness.timeouts().lateMillis()));
  }

  public void onProbeResult(ProbeResult result) {
    liveness.onProbeResult(result);
    revision++;
  }

  /** Probes to be sent now; each is handed out once. */
  public List<ProbeRequest> takeProbes() {
    return liveness.takeRequests();
  }

  public boolean takesTasks(NodeId node) {
    return sessions.has(node) && sessions.notReady(node).isEmpty();
  }

  /**
   * Whether all active nodes have connected to this leader, or the time for that ({@link
   * HeartbeatTimeouts#settlingMillis}) has passed. Once true, it stays true for the term.
   */
  @Override
  public boolean isSettled(ClusterState state) {
    return !settling
        || nowMillis >= settledAtMillis()
        || state.nodes().stream()
            .filter(node -> node.status().state() == NodeState.READY)
            .filter(node -> node.spec().availabilityOrDefault() == Availability.ACTIVE)
            .allMatch(node -> sessions.has(node.id()));
  }

  @Override
  public boolean hasSession(NodeId node) {
    return sessions.has(node);
  }

  @Override
  public Set<NodeId> unreachableNodes() {
    return liveness.unreachable();
  }

  Impairments impairments() {
    return degraded.impairments();
  }

  /** Returns the recently freed network resources, and whether the nodes have seen that. */
  public Releases releases() {
    return impairments().releases();
  }

  NodeReports reports() {
    return reports;
  }

  private long settledAtMillis() {
    return termSinceMillis + liveness.settlingMillis();
  }

  public boolean isCurrent(NodeId node, SessionId session) {
    return sessions.isCurrent(node, session);
  }

  /** The highest epoch that an agent has reported to hold; 0 if none is ahead of this swarm. */
  public long highestEpoch() {
    return sessions.highestEpoch();
  }

  /** The sessions of this term. */
  public Map<NodeId, SessionId> sessions() {
    return sessions.open();
  }

  @Override
  public void newTerm(ClusterState state, long clusterMillis) {
    sessions.clear();
    reports.clear();
    refused.clear();
    pulls.clear();
    tableDigests.clear();
    statusCache.clear();
    liveness.clear();
    degraded.newTerm(state, clusterMillis);
    termSinceMillis = clusterMillis;
    settling = true;
    nowMillis = clusterMillis;
    liveness.tick(state, localNode, clusterMillis);
  }

  @Override
  public void tick(ClusterState state, long clusterMillis) {
    if (HeartbeatTimeouts.of(state).periodMillis() != liveness.timeouts().periodMillis()) {
      // Restart all sessions: agents learn the heartbeat period only when a session opens.
      newTerm(state, clusterMillis);
    }
    nowMillis = clusterMillis;
    if (liveness.tick(state, localNode, clusterMillis)) {
      sessions.resetTimeouts(clusterMillis);
      impairments().resetTimeouts(clusterMillis);
    }
    sessions.expire(clusterMillis - sessionTimeout());
    sessions.forgetRemoved(state);
    if (liveness.isLarge()) {
      liveness.toMarkDown().keySet().forEach(sessions::close);
      liveness.unreachable().stream().filter(liveness::isSilent).forEach(sessions::close);
    }
    boolean allHealthy = !settling && liveness.isHealthyWith(sessions.size());
    if (!allHealthy) {
      revision++; // the status of a node without a session changes with time
    }
    if (settling && isSettled(state)) {
      settling = false;
      readinessChanged = true;
    }
    degraded.tick(state, settling, allHealthy, clusterMillis);
  }

  /** Returns a counter that is constant while all nodes have sessions and report no change. */
  long revision() {
    return revision + sessions.revision() + liveness.fullChecks();
  }

  /**
   * Returns how long a session lasts without a heartbeat. That is longer in a large swarm, because
   * a busy leader reads all heartbeats late, and reconnects would add to its load.
   */
  private long sessionTimeout() {
    return liveness.isLarge()
        ? liveness.timeouts().largeSwarmLateMillis()
        : liveness.timeouts().lateMillis();
  }

  @Override
  public boolean wantsRound() {
    return readinessChanged
        || reports.wantsRound()
        || refused.wantsRound()
        || degraded.wantsRound()
        || !liveness.toMarkDown().isEmpty()
        || !liveness.toMarkStarting().isEmpty()
        || !liveness.firstAnswers().isEmpty();
  }

  @Override
  public long nextDeadlineMillis() {
    long deadline = Math.min(liveness.nextTickMillis(), sessions.nextExpiry(sessionTimeout()));
    return settling ? Math.min(deadline, settledAtMillis()) : deadline;
  }

  @Override
  public Optional<String> reasonToStepDown() {
    return liveness.isCutOff()
        ? Optional.of("other managers reach most of the nodes that this manager cannot reach")
        : Optional.empty();
  }

  /**
   * Writes only transitions: nodes that are Down or starting, the first answered probe of a node,
   * and changes in network reports.
   */
  @Override
  public void decide(Draft draft, DecisionContext context) {
    if (readinessChanged) {
      pulls.onNodesChanged();
    }
    readinessChanged = false;
    liveness
        .toMarkDown()
        .forEach((id, reason) -> NodeDeparture.markDown(draft, id, reason, context));
    liveness.toMarkDown().clear();
    liveness.toMarkStarting().forEach(id -> NodeDeparture.markStarting(draft, id, context));
    liveness.toMarkStarting().clear();
    liveness.firstAnswers().stream()
        .flatMap(id -> draft.state().nodes().get(id).stream())
        .forEach(node -> markProbeAnswered(draft, node, context));
    liveness.firstAnswers().clear();
    if (reports.wantsRound()) {
      revision++; // a rejected report changes the live status, but not the state
    }
    reports.write(
        draft,
        id -> budget.spend(draft.state(), id, WriteBudget.Cost.CHANGE, context.clusterMillis()));
    degraded.write(draft, context);
    refused.write(draft);
  }

  private static void markProbeAnswered(Draft draft, Node node, DecisionContext context) {
    node.bookkeeping()
        .probe()
        .filter(probe -> !probe.answers())
        .map(probe -> node.withBookkeeping(node.bookkeeping().withProbe(probe.answering())))
        .ifPresent(updated -> draft.put(updated.withUpdatedAt(context.wallClock())));
  }

  /** Returns the live node statuses that differ from the stored ones. */
  public SortedMap<NodeId, LiveStatus> liveStatuses(ClusterState state) {
    return statusCache.get(
        new LiveStatuses(
            sessions, liveness, reports, degraded, refused, termSinceMillis, nowMillis),
        state,
        revision());
  }
}
