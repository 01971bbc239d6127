package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.agents.dispatch.AgentDispatch.Stream;
import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.agents.dispatch.ImageCleanup;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.agents.dispatch.RaftContacts;
import dev.waggle.manager.core.agents.dispatch.SessionFeeds;
import dev.waggle.manager.core.agents.dispatch.UnreadHeartbeats;
import dev.waggle.manager.core.agents.dispatch.WriteBudget;
import dev.waggle.manager.core.deciders.csi.VolumeOutcomes;
import dev.waggle.manager.core.leader.CommandQueue.Lane;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ImageQuestion;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.volume.VolumeOutcome;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * The leader's logic: the control plane, the agents' sessions and failure detection. The driver
 * reports events, then calls {@link #turn}, and carries out the result. Followers drive it too, so
 * that they are ready to take over.
 *
 * <p>Confined to one thread, without clock, network, log or thread of its own: production and the
 * simulation both drive this class. {@code nowMillis} is cluster time ({@link ClusterClock}).
 */
public final class Leader {
  private final Dispatcher dispatcher;
  private final ControlPlane plane;
  private final SessionFeeds feeds;
  private final RaftContacts raftContacts = new RaftContacts();
  private final Set<NodeId> storingOutcomes = new HashSet<>();
  private long nextRaftPollMillis;

  /**
   * What the driver has to do now.
   *
   * @param probes the probes to send; their results go to {@link #onProbeResult}
   * @param stepDown why another manager should lead
   * @param pollRaft whether to pass the reachable managers to {@link #onRaftContact}
   * @param nextTurnMillis the latest time for the next turn, if nothing happens before; may lie in
   *     the past
   */
  public record Turn(
      List<ProbeRequest> probes,
      Optional<String> stepDown,
      boolean pollRaft,
      long nextTurnMillis) {}

  /** For simulation tests, which inject faulty parts. The plane must use the same dispatcher. */
  public Leader(Dispatcher dispatcher, ControlPlane plane) {
    this.dispatcher = dispatcher;
    this.plane = plane;
    this.feeds = new SessionFeeds(dispatcher);
  }

  /**
   * Creates the production instance, initially as a follower.
   *
   * @param self the node that this manager runs on
   * @param size bytes that a change takes in an entry of the log
   */
  public static Leader of(NodeId self, ControlLimits limits, ToLongFunction<Change> size) {
    Dispatcher dispatcher = new Dispatcher(self);
    return new Leader(
        dispatcher,
        new ControlPlane(Deciders.inOrder(dispatcher, limits), dispatcher, limits, size));
  }

  /**
   * Runs a round if one is due, and sends the agents their changes.
   *
   * @param log gets the proposal, if any, first, so that replication overlaps with the sends. Its
   *     outcome must be passed to {@link #onProposalDone} after this call
   */
  public Turn turn(DecisionContext context, Consumer<Proposal> log) {
    long now = context.clusterMillis();
    plane.step(context).ifPresent(log);
    dispatcher.usage().tick(plane.state(), now);
    boolean pollRaft = now >= nextRaftPollMillis;
    if (pollRaft) {
      nextRaftPollMillis = now + RaftContacts.POLL_MILLIS;
    }
    if (!plane.isLeading()) {
      feeds.closeAll();
      long nextTurn = Math.min(plane.nextDeadlineMillis(), nextRaftPollMillis);
      return new Turn(List.of(), Optional.empty(), pollRaft, nextTurn);
    }
    if (pollRaft) {
      feeds.keepAlive();
    }
    feeds.send(plane.state(), plane.isWritingSplitRound(), now);
    return new Turn(
        dispatcher.takeProbes(),
        plane.reasonToStepDown(now),
        pollRaft,
        Math.min(plane.nextDeadlineMillis(), Math.min(nextRaftPollMillis, feeds.nextMillis())));
  }

  // --- the log

  /** See {@link ControlPlane#fullDisks}. */
  public void setFullDisks(List<NodeId> managers) {
    plane.setFullDisks(managers);
  }

  /** See {@link ControlPlane#onProposalSent}. */
  public void onProposalSent(long number, long nowMillis) {
    plane.onProposalSent(number, nowMillis);
  }

  /** Called for each applied entry, in log order. */
  public void onApplied(Applied entry) {
    plane.onApplied(entry);
    feeds.onApplied(entry);
    if (isLeading()) {
      dispatcher.usage().onApplied(entry);
    }
  }

  /** Called when the state was replaced by a snapshot. */
  public void onRestored(ClusterState state) {
    plane.onRestored(state);
    feeds.onSnapshot();
  }

  /** Called when this manager leads and has applied an entry of its term. */
  public void onElected(long term, long nowMillis) {
    feeds.newTerm(term);
    dispatcher.setTerm(term);
    raftContacts.onElected();
    nextRaftPollMillis = nowMillis;
    plane.onElected(term, nowMillis);
  }

  /** Called when this manager no longer leads. The next turn closes the streams. */
  public void onDeposed() {
    plane.onDeposed();
  }

  /** Called once for each proposal, with its outcome. */
  public void onProposalDone(long number, Outcome outcome) {
    plane.onProposalDone(number, outcome);
  }

  /**
   * Reports the managers that are reachable over Raft.
   *
   * @param processMillis a clock of the process, which unlike cluster time never jumps
   */
  public void onRaftContact(Collection<NodeId> managers, long processMillis, long nowMillis) {
    raftContacts.onPoll(managers, processMillis);
    if (plane.isLeading()) {
      raftContacts.reportTo(dispatcher, processMillis, nowMillis);
    }
  }

  // --- clients

  /** See {@link ControlPlane#enqueue}. */
  public <R> void submit(
      Command<R> command,
      Optional<ForwardedRequest> forwarded,
      Consumer<Verdict<R>> answer,
      long nowMillis) {
    plane.enqueue(command, answer, forwarded, nowMillis);
  }

  // --- agents

  /** Submits a node's command. The budget is charged first, since even a refusal is costly. */
  public <R> void submitFor(
      NodeId node,
      WriteBudget.Cost cost,
      Command<R> command,
      Consumer<Verdict<R>> answer,
      long nowMillis) {
    if (chargeOrRefuse(node, cost, answer, nowMillis)) {
      submit(command, Optional.empty(), answer, nowMillis);
    }
  }

  private <R> boolean chargeOrRefuse(
      NodeId node, WriteBudget.Cost cost, Consumer<Verdict<R>> answer, long nowMillis) {
    boolean paid = !isLeading() || dispatcher.budget().spend(state(), node, cost, nowMillis);
    if (!paid) {
      answer.accept(Verdict.refused(WriteBudget.EXHAUSTED));
    }
    return paid;
  }

  /** See {@link Dispatcher#open}. */
  public void open(
      Hello hello, String address, Consumer<Verdict<ManagerMessage>> answer, long nowMillis) {
    if (!chargeOrRefuse(hello.nodeId(), WriteBudget.Cost.SESSION, answer, nowMillis)) {
      return;
    }
    // Not in the command: a refused node asks every second, and that needs no round.
    Optional<Rejection> refusal =
        isLeading() ? dispatcher.refuseRelease(state(), hello, nowMillis) : Optional.empty();
    if (refusal.isPresent()) {
      answer.accept(Verdict.refused(refusal.get()));
    } else {
      plane.enqueue(
          Lane.SESSIONS, dispatcher.open(hello, address), answer, Optional.empty(), nowMillis);
    }
  }

  public void endSession(NodeId node) {
    dispatcher.endSession(node);
  }

  /** See {@link Dispatcher#report}. */
  public void report(
      NodeId node,
      SessionId session,
      Statuses statuses,
      Consumer<Verdict<Integer>> answer,
      long nowMillis) {
    if (isLeading() && !dispatcher.admits(state(), node, session, statuses, nowMillis)) {
      answer.accept(Verdict.refused(WriteBudget.EXHAUSTED));
      return;
    }
    // If statuses exceeded the write budget, refuse the report so that the agent resends them.
    boolean[] postponed = {false};
    plane.enqueue(
        Lane.REPORTS,
        dispatcher.report(node, session, statuses, () -> postponed[0] = true),
        verdict ->
            answer.accept(
                postponed[0] ? verdict.then(_ -> Verdict.refused(WriteBudget.EXHAUSTED)) : verdict),
        Optional.empty(),
        nowMillis);
  }

  /** Processes a heartbeat. Only the leader has sessions. */
  public Dispatcher.HeartbeatResult heartbeat(
      NodeId node, SessionId session, Heartbeat heartbeat, long nowMillis) {
    if (!plane.isLeading()) {
      return Dispatcher.HeartbeatResult.NO_SESSION;
    }
    feeds.onHeartbeat(node, heartbeat);
    if (dispatcher.isCurrent(node, session)) {
      heartbeat
          .usage()
          .ifPresent(report -> dispatcher.usage().record(state(), node, report, nowMillis));
      heartbeat.images().ifPresent(question -> answerImageQuery(node, question, nowMillis));
      heartbeat.volumes().ifPresent(outcomes -> storeVolumeOutcomes(node, outcomes, nowMillis));
    }
    return dispatcher.heartbeat(
        node, session, heartbeat, feeds.sequence(node, nowMillis), nowMillis);
  }

  /**
   * Processes the queued heartbeats, each as of its arrival. This must precede every turn, or their
   * nodes would seem late.
   */
  public void heartbeats(
      Collection<UnreadHeartbeats.Unread> unread, long processMillis, long nowMillis) {
    for (UnreadHeartbeats.Unread one : unread) {
      heartbeat(
          one.node(),
          one.session(),
          one.heartbeat(),
          nowMillis - (processMillis - one.arrivedMillis()));
    }
  }

  /** A failure needs no retry: each heartbeat repeats the outcomes until they are stored. */
  private void storeVolumeOutcomes(NodeId node, List<VolumeOutcome> outcomes, long nowMillis) {
    if (VolumeOutcomes.changesState(state(), node, outcomes) && storingOutcomes.add(node)) {
      submitFor(
          node,
          WriteBudget.Cost.CHANGE,
          VolumeOutcomes.store(node, outcomes),
          _ -> storingOutcomes.remove(node),
          nowMillis);
    }
  }

  /** A failed write needs no retry: the next question repeats the total of removed images. */
  private void answerImageQuery(NodeId node, ImageQuestion question, long nowMillis) {
    if (feeds.answer(node, question, state())
        && ImageCleanup.needsWrite(state(), node, question.removed())) {
      submitFor(
          node,
          WriteBudget.Cost.CHANGE,
          ImageCleanup.store(node, question.removed()),
          _ -> {},
          nowMillis);
    }
  }

  /**
   * Sends the session's assignments from now on, the complete set first.
   *
   * @param answer called first, with whether the session is current; if not, nothing is sent
   */
  public void stream(NodeId node, SessionId session, Stream stream, Consumer<Boolean> answer) {
    boolean isCurrent = plane.isLeading() && dispatcher.isCurrent(node, session);
    answer.accept(isCurrent);
    if (isCurrent) {
      feeds.open(node, session, stream, plane.state());
    }
  }

  public void closeStreams() {
    feeds.closeAll();
  }

  public void onProbeResult(ProbeResult result) {
    dispatcher.onProbeResult(result);
  }

  // --- queries

  /** Returns the newest applied state. */
  public ClusterState state() {
    return plane.state();
  }

  public boolean isLeading() {
    return plane.isLeading();
  }

  /** Returns the live node statuses that differ from the stored ones. */
  public SortedMap<NodeId, LiveStatus> liveStatuses() {
    return plane.isLeading() ? dispatcher.liveStatuses(plane.state()) : new TreeMap<>();
  }

  /** The highest epoch that an agent has reported to hold; 0 if none is ahead of this swarm. */
  public long highestEpoch() {
    return dispatcher.highestEpoch();
  }

  public UsageSnapshot usage(long nowMillis) {
    return dispatcher.usage().at(nowMillis);
  }
}
