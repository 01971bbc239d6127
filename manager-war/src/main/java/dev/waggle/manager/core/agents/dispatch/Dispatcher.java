package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.Impairments;
import dev.waggle.manager.core.agents.nettable.NodeReports;
import dev.waggle.manager.core.agents.nettable.TableFeeds;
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
import dev.waggle.manager.core.state.usage.UsageBook;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.Brief;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeFaults;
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
 * <p>Sessions and reports are commands: their answer means that an entry of this term was applied,
 * so an agent is told of nothing that a deposed leader believes. Heartbeats and probes are events,
 * and only what they change is ever written.
 */
public final class Dispatcher implements SoftState, Decider, TableFeeds.Audience {

  private final NodeId me;
  private final Sessions sessions = new Sessions();
  private final NodeLiveness liveness = new NodeLiveness();
  private final NodeReports reports = new NodeReports();
  private final UsageBook usage = new UsageBook();
  private final WriteBudget budget = new WriteBudget();
  private final HalfAlive halfAlive = new HalfAlive(sessions, liveness);
  private final RejoinBarrier barrier = new RejoinBarrier();
  private final Map<NodeId, TableDigest> heldTables = new HashMap<>();
  private final ShownCache shown = new ShownCache();
  private long revision;
  private long term;
  private long termSinceMillis;
  private long nowMillis;
  private boolean readinessChanged;
  private boolean settling;

  /**
   * A dispatcher without sessions.
   *
   * @param me the node that this manager runs on
   */
  public Dispatcher(NodeId me) {
    this.me = me;
  }

  /** The term that begins now; what agents are told says that it is of this one. */
  public void inTerm(long newTerm) {
    term = newTerm;
  }

  /** How a heartbeat was taken. */
  public enum Heard {
    /** The session goes on. */
    GOES_ON,
    /** It is not the node's session in this term: the agent opens a new one. */
    NO_SESSION,
    /** The agent did not take what was sent for three beats: it opens a new one. */
    TOO_FAR_BEHIND
  }

  /**
   * Opens a session, and makes the node ready.
   *
   * @param address without port, from which the agent talks
   * @return {@link ManagerMessage.SessionStarted}, or {@link ManagerMessage.NodeRemoved} for a node
   *     that was taken out of the swarm, or {@link ManagerMessage.LaterLife} for one that follows
   *     the managers of an earlier life of it
   */
  public Command<ManagerMessage> open(Hello said, String address) {
    return (draft, context) -> {
      Hello hello = Brief.hello(said); // here a fault costs this request, and not the lead
      if (followsEarlierLife(hello, draft.state())) {
        return notYet(hello, draft.state(), context);
      }
      if (RejoinBarrier.leavesToRival(draft.state(), hello)) {
        return Verdict.refused(RejoinBarrier.RIVAL);
      }
      Optional<Node> node = draft.state().nodes().get(hello.nodeId());
      if (node.isEmpty()) {
        return stranger(draft.state(), hello.nodeId());
      }
      Optional<Rejection> refusal = refusal(hello, context);
      if (refusal.isPresent()) {
        return Verdict.refused(refusal.get());
      }
      if (!barrier.admits(draft.state(), node.get())) {
        liveness.heard(hello.nodeId(), context.clusterMillis());
        return Verdict.refused(RejoinBarrier.WAIT);
      }
      NodeRegistration.register(draft, node.get(), hello, address, context);
      SessionId id = new SessionId(context.freshId());
      reports.forget(hello.nodeId());
      heldTables.remove(hello.nodeId());
      hello.table().ifPresent(held -> heldTables.put(hello.nodeId(), held));
      halfAlive.opened(draft.state(), node.get(), context.clusterMillis());
      if (Impairments.isSealed(node.get())) {
        draft.markDirty(hello.nodeId()); // the deciders unseal it in this very round
      }
      sessions.open(hello.nodeId(), id, hello.processId(), context.clusterMillis());
      liveness.heard(hello.nodeId(), context.clusterMillis());
      return Verdict.accepted(
          new ManagerMessage.SessionStarted(
              AgentMessage.FORMAT,
              id,
              Duration.ofMillis(HeartbeatTimeouts.of(draft.state()).beat()),
              AssignmentPlanner.managers(draft.state()),
              Optional.of(draft.state().nodes().size()),
              true));
    };
  }

  private static boolean followsEarlierLife(Hello hello, ClusterState state) {
    return state
        .cluster()
        .filter(swarm -> hello.life().orElse(Long.MAX_VALUE) < swarm.bookkeeping().epoch())
        .isPresent();
  }

  /** It may have a leader that this swarm was made anew without; till then it is not lost here. */
  private Verdict<ManagerMessage> notYet(Hello hello, ClusterState state, DecisionContext context) {
    if (state.nodes().contains(hello.nodeId())) {
      liveness.heard(hello.nodeId(), context.clusterMillis());
    }
    return Verdict.accepted(
        new ManagerMessage.LaterLife(
            state.cluster().map(swarm -> swarm.bookkeeping().epoch()).orElse(0L)));
  }

  private Verdict<ManagerMessage> stranger(ClusterState state, NodeId node) {
    return NodeRegistration.wasRemoved(state, node)
        ? Verdict.accepted(AssignmentPlanner.removed(state, term))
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
    long late = context.clusterMillis() - liveness.timeouts().late();
    if (sessions.isHeldByAnother(hello.nodeId(), hello.processId(), late)) {
      sessions.claimed(hello.nodeId(), context.clusterMillis());
      return Optional.of(
          Rejection.failedPrecondition(
              "another process has the session of node "
                  + hello.nodeId()
                  + "; if its disk was copied, remove the copy"));
    }
    return Optional.empty();
  }

  /**
   * Takes a report of a node, to be acknowledged when the command is answered; so is a farewell.
   *
   * @param postponed told if a status is left out for the budget: the node must send it again
   * @return how many statuses were news
   */
  public Command<Integer> report(
      NodeId node, SessionId session, Statuses statuses, Runnable postponed) {
    return (draft, context) -> {
      if (!sessions.isCurrent(node, session)) {
        return Verdict.refused(Rejection.invalidArgument("session invalid"));
      }
      NodeDeparture.take(draft, node, statuses, context);
      return StatusIngest.take(draft, node, statuses.updates(), context, budget, postponed);
    };
  }

  /** Whether the node's budget has room for the log entry of this report. */
  public boolean admits(
      ClusterState state, NodeId node, SessionId session, Statuses statuses, long atMillis) {
    return sessions.isCurrent(node, session)
        ? budget.admits(state, node, statuses, atMillis)
        : budget.spend(state, node, WriteBudget.Cost.SESSION, atMillis);
  }

  public UsageBook usage() {
    return usage;
  }

  public WriteBudget budget() {
    return budget;
  }

  /**
   * Takes a heartbeat.
   *
   * @param sent sequence of the last assignment message sent in the session
   */
  public Heard heartbeat(NodeId node, SessionId session, Heartbeat beat, long sent, long atMillis) {
    if (!sessions.isCurrent(node, session)) {
      return Heard.NO_SESSION;
    }
    liveness.heard(node, atMillis);
    beat.network()
        .ifPresentOrElse(report -> reports.take(node, report), () -> reports.takeNone(node));
    halfAlive.heard(node, beat.faults().orElse(NodeFaults.NONE), atMillis);
    boolean wasReady = takesTasks(node);
    boolean goesOn = sessions.beat(node, beat, sent, atMillis);
    readinessChanged |= takesTasks(node) != wasReady;
    return goesOn ? Heard.GOES_ON : Heard.TOO_FAR_BEHIND;
  }

  /** The digest that opened the node's session. Only the session's first table may rely on it. */
  Optional<TableDigest> takeHeldTable(NodeId node) {
    return Optional.ofNullable(heldTables.remove(node));
  }

  /** The agent hung up; that alone says nothing about the node. */
  public void closed(NodeId node, SessionId session) {
    sessions.close(node, session);
  }

  /**
   * A manager's part of the log was heard, perhaps before this term. Of the silence before that no
   * more counts than makes a node late: it is asked at once, and its agent, which may well live
   * where the log does not, has time to find this leader.
   */
  public void heardByLog(NodeId manager, long atMillis) {
    liveness.heardByLog(manager, Math.max(atMillis, termSinceMillis - liveness.timeouts().late()));
  }

  /** What came of a probe that was asked for. */
  public void probeResult(ProbeResult result) {
    liveness.probeResult(result);
    revision++;
  }

  /** Probes to be sent now; each is handed out once. */
  public List<ProbeRequest> takeProbes() {
    return liveness.takeRequests();
  }

  /** Whether the node may take new tasks, as far as its session says. */
  public boolean takesTasks(NodeId node) {
    return sessions.has(node) && sessions.notReady(node).isEmpty();
  }

  /**
   * Whether every node that is to take tasks has a session, or has had the time to open one since
   * this leader was elected: see {@link HeartbeatTimeouts#settling}. It stays so when a session is
   * lost later.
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
  public Set<NodeId> silent() {
    return liveness.unanswering();
  }

  Impairments impairments() {
    return halfAlive.impairments();
  }

  /** What was freed last, and whether the nodes know. */
  public Releases releases() {
    return impairments().releases();
  }

  NodeReports reports() {
    return reports;
  }

  private long settledAtMillis() {
    return termSinceMillis + liveness.settlingMillis();
  }

  /** Whether it is the node's session in this term. */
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
    heldTables.clear();
    shown.clear();
    liveness.clear();
    halfAlive.newTerm(state, clusterMillis);
    termSinceMillis = clusterMillis;
    settling = true;
    nowMillis = clusterMillis;
    liveness.tick(state, me, clusterMillis);
  }

  @Override
  public void tick(ClusterState state, long clusterMillis) {
    if (HeartbeatTimeouts.of(state).periodMillis() != liveness.timeouts().periodMillis()) {
      // An agent learns the period with its session, and must not be judged by another one.
      newTerm(state, clusterMillis);
    }
    nowMillis = clusterMillis;
    if (liveness.tick(state, me, clusterMillis)) {
      sessions.forgive(clusterMillis);
      impairments().forgive(clusterMillis);
    }
    sessions.expire(clusterMillis - sessionMillis());
    sessions.forgetRemoved(state);
    if (liveness.isLarge()) {
      liveness.gone().keySet().forEach(sessions::close);
      liveness.unanswering().stream().filter(liveness::isSilent).forEach(sessions::close);
    }
    boolean isCalm = !settling && liveness.isCalmWith(sessions.size());
    if (!isCalm) {
      revision++; // time alone changes how a node without a session stands
    }
    if (settling && isSettled(state)) {
      settling = false;
      readinessChanged = true;
    }
    halfAlive.tick(state, settling, isCalm, clusterMillis);
  }

  /** Stays the same while all nodes have sessions, and say nothing new of themselves. */
  long revision() {
    return revision + sessions.revision() + liveness.judgements();
  }

  /**
   * How long a session lasts without a heartbeat. In a large swarm that is longer while the machine
   * answers: the heartbeats of a busy leader are late together, and new sessions would keep it
   * busy.
   */
  private long sessionMillis() {
    return liveness.isLarge() ? liveness.timeouts().lateInCrowd() : liveness.timeouts().late();
  }

  @Override
  public boolean wantsRound() {
    return readinessChanged
        || reports.wantsRound()
        || halfAlive.wantsRound()
        || !liveness.gone().isEmpty()
        || !liveness.starting().isEmpty()
        || !liveness.learned().isEmpty();
  }

  @Override
  public long nextDeadlineMillis() {
    long clocks = Math.min(liveness.nextTickMillis(), sessions.nextExpiry(sessionMillis()));
    return settling ? Math.min(clocks, settledAtMillis()) : clocks;
  }

  @Override
  public Optional<String> reasonToStepDown() {
    return liveness.isCutOff()
        ? Optional.of("other managers reach most of the nodes that this manager cannot reach")
        : Optional.empty();
  }

  /**
   * Writes transitions only: nodes that are gone or starting, that a node's probe was answered
   * once, and what is new in reports on networks.
   */
  @Override
  public void decide(Draft draft, DecisionContext context) {
    readinessChanged = false;
    liveness.gone().forEach((id, reason) -> NodeDeparture.down(draft, id, reason, context));
    liveness.gone().clear();
    liveness.starting().forEach(id -> NodeDeparture.starting(draft, id, context));
    liveness.starting().clear();
    liveness.learned().stream()
        .flatMap(id -> draft.state().nodes().get(id).stream())
        .forEach(node -> learned(draft, node, context));
    liveness.learned().clear();
    if (reports.wantsRound()) {
      revision++; // a refusal is shown, and not written
    }
    reports.write(
        draft,
        context,
        id -> budget.spend(draft.state(), id, WriteBudget.Cost.CHANGE, context.clusterMillis()));
    halfAlive.write(draft, context);
  }

  private static void learned(Draft draft, Node node, DecisionContext context) {
    node.bookkeeping()
        .probe()
        .filter(probe -> !probe.answers())
        .map(probe -> node.withBookkeeping(node.bookkeeping().withProbe(probe.answering())))
        .ifPresent(known -> draft.put(known.withUpdatedAt(context.wallClock())));
  }

  /**
   * How nodes are to be shown where that differs from what is written: without a session in this
   * term, or not ready by their own word.
   */
  public SortedMap<NodeId, ShownStatus> shown(ClusterState state) {
    return shown.of(
        new ShownNodes(sessions, liveness, reports, halfAlive, termSinceMillis, nowMillis),
        state,
        revision());
  }
}
