package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.agents.dispatch.AgentDispatch.Stream;
import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.agents.dispatch.HeardByLog;
import dev.waggle.manager.core.agents.dispatch.ImageCleanup;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.agents.dispatch.SessionFeeds;
import dev.waggle.manager.core.agents.dispatch.ShownStatus;
import dev.waggle.manager.core.agents.dispatch.UnreadBeats;
import dev.waggle.manager.core.agents.dispatch.WriteBudget;
import dev.waggle.manager.core.deciders.csi.VolumeOutcomes;
import dev.waggle.manager.core.leader.CommandQueue.Lane;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.usage.Figures;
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
 * All that a manager does to lead: the decisions, the sessions of agents, the judgement of silent
 * nodes. Its driver tells what happened, takes a {@link #turn} after that, and carries out what the
 * turn answers. While another manager leads it is told and takes turns, too, so that it is ready.
 *
 * <p>Confined to one thread, without clock, network, log or thread of its own: production and the
 * simulation both drive this class. {@code nowMillis} is cluster time ({@link ClusterClock}).
 */
public final class Leader {
  private final Dispatcher dispatcher;
  private final ControlPlane plane;
  private final SessionFeeds feeds;
  private final HeardByLog heardByLog = new HeardByLog();
  private final Set<NodeId> storingOutcomes = new HashSet<>();
  private long nextListenMillis;

  /**
   * What the driver has to do now.
   *
   * @param probes to be sent, whose results are told by {@link #probed}
   * @param stepDown why another manager should lead
   * @param listens whether to tell by {@link #heardByLog} which managers the log hears
   * @param againAtMillis the latest time for the next turn, if nothing happens before; may lie in
   *     the past
   */
  public record Turn(
      List<ProbeRequest> probes, Optional<String> stepDown, boolean listens, long againAtMillis) {}

  /**
   * A leader of these parts; the simulation plants its mistakes in them.
   *
   * @param plane whose deciders ask {@code dispatcher}
   */
  public Leader(Dispatcher dispatcher, ControlPlane plane) {
    this.dispatcher = dispatcher;
    this.plane = plane;
    this.feeds = new SessionFeeds(dispatcher);
  }

  /**
   * The leader of production, which does not lead yet.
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
   * Decides what is to be decided, and tells agents what is new.
   *
   * @param log gets the proposal, if there is one, before agents are told anything: the other
   *     managers write it down meanwhile. {@link #proposalDone} tells its outcome, after this call
   */
  public Turn turn(DecisionContext context, Consumer<Proposal> log) {
    long now = context.clusterMillis();
    plane.step(context).ifPresent(log);
    dispatcher.usage().tick(plane.state(), now);
    boolean listens = now >= nextListenMillis;
    if (listens) {
      nextListenMillis = now + HeardByLog.EVERY_MILLIS;
    }
    if (!plane.isLeading()) {
      feeds.closeAll();
      long again = Math.min(plane.nextDeadlineMillis(), nextListenMillis);
      return new Turn(List.of(), Optional.empty(), listens, again);
    }
    if (listens) {
      feeds.keepAlive();
    }
    feeds.send(plane.state(), plane.isWritingSplitRound(), now);
    return new Turn(
        dispatcher.takeProbes(),
        plane.reasonToStepDown(now),
        listens,
        Math.min(plane.nextDeadlineMillis(), Math.min(nextListenMillis, feeds.nextMillis())));
  }

  // --- the log

  /** See {@link ControlPlane#fullDisks}. */
  public void fullDisks(List<NodeId> managers) {
    plane.fullDisks(managers);
  }

  /** See {@link ControlPlane#sent}. */
  public void sent(long number, long nowMillis) {
    plane.sent(number, nowMillis);
  }

  /** An entry was applied, in the order of the log. */
  public void applied(Applied entry) {
    plane.applied(entry);
    feeds.applied(entry);
    if (isLeading()) {
      dispatcher.usage().applied(entry);
    }
  }

  /** The state came from elsewhere than an entry. */
  public void restored(ClusterState state) {
    plane.restored(state);
    feeds.restored();
  }

  /** This manager leads, and an entry of the term is applied here. */
  public void leading(long term, long nowMillis) {
    feeds.newTerm(term);
    dispatcher.inTerm(term);
    heardByLog.leading();
    nextListenMillis = nowMillis;
    plane.leading(term, nowMillis);
  }

  /** This manager does not lead any more; the next turn closes the streams. */
  public void following() {
    plane.following();
  }

  /** How the proposal of this number ended; told once for each. */
  public void proposalDone(long number, Outcome outcome) {
    plane.proposalDone(number, outcome);
  }

  /**
   * The log hears these managers now.
   *
   * @param processMillis a clock of the process, which unlike cluster time never jumps
   */
  public void heardByLog(Collection<NodeId> managers, long processMillis, long nowMillis) {
    heardByLog.polled(managers, processMillis);
    if (plane.isLeading()) {
      heardByLog.tell(dispatcher, processMillis, nowMillis);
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

  /** A command that a node asks for. It pays first, because even a refusal is a log entry. */
  public <R> void submitFor(
      NodeId node,
      WriteBudget.Cost cost,
      Command<R> command,
      Consumer<Verdict<R>> answer,
      long nowMillis) {
    if (pays(node, cost, answer, nowMillis)) {
      submit(command, Optional.empty(), answer, nowMillis);
    }
  }

  /** Refuses if the node's budget is spent. */
  private <R> boolean pays(
      NodeId node, WriteBudget.Cost cost, Consumer<Verdict<R>> answer, long nowMillis) {
    boolean paid = !isLeading() || dispatcher.budget().spend(state(), node, cost, nowMillis);
    if (!paid) {
      answer.accept(Verdict.refused(WriteBudget.SPENT));
    }
    return paid;
  }

  /** See {@link Dispatcher#open}. */
  public void open(
      Hello hello, String address, Consumer<Verdict<ManagerMessage>> answer, long nowMillis) {
    if (pays(hello.nodeId(), WriteBudget.Cost.SESSION, answer, nowMillis)) {
      plane.enqueue(
          Lane.SESSIONS, dispatcher.open(hello, address), answer, Optional.empty(), nowMillis);
    }
  }

  /** See {@link Dispatcher#report}. */
  public void report(
      NodeId node,
      SessionId session,
      Statuses statuses,
      Consumer<Verdict<Integer>> answer,
      long nowMillis) {
    if (isLeading() && !dispatcher.admits(state(), node, session, statuses, nowMillis)) {
      answer.accept(Verdict.refused(WriteBudget.SPENT));
      return;
    }
    // The steps are written at once. Without an acknowledgement the agent sends the rest again.
    boolean[] postponed = {false};
    plane.enqueue(
        Lane.REPORTS,
        dispatcher.report(node, session, statuses, () -> postponed[0] = true),
        verdict ->
            answer.accept(
                postponed[0] ? verdict.then(news -> Verdict.refused(WriteBudget.SPENT)) : verdict),
        Optional.empty(),
        nowMillis);
  }

  /** Takes a heartbeat; a manager that does not lead has no session. */
  public Dispatcher.Heard heartbeat(
      NodeId node, SessionId session, Heartbeat beat, long nowMillis) {
    if (!plane.isLeading()) {
      return Dispatcher.Heard.NO_SESSION;
    }
    feeds.heard(node, beat);
    beat.usage()
        .filter(any -> dispatcher.isCurrent(node, session))
        .ifPresent(report -> dispatcher.usage().take(state(), node, report, nowMillis));
    beat.images()
        .filter(any -> dispatcher.isCurrent(node, session))
        .ifPresent(question -> answer(node, question, nowMillis));
    beat.volumes()
        .filter(any -> dispatcher.isCurrent(node, session))
        .ifPresent(outcomes -> store(node, outcomes, nowMillis));
    return dispatcher.heartbeat(node, session, beat, feeds.sequence(node, nowMillis), nowMillis);
  }

  /**
   * Takes the heartbeats that have waited, each as of its arrival. This must precede every turn, or
   * their nodes would seem late.
   */
  public void heartbeats(
      Collection<UnreadBeats.Unread> unread, long processMillis, long nowMillis) {
    for (UnreadBeats.Unread one : unread) {
      heartbeat(
          one.node(), one.session(), one.beat(), nowMillis - (processMillis - one.arrivedMillis()));
    }
  }

  /** Each heartbeat repeats them until they are written. */
  private void store(NodeId node, List<VolumeOutcome> outcomes, long nowMillis) {
    if (VolumeOutcomes.hasNews(state(), node, outcomes) && storingOutcomes.add(node)) {
      submitFor(
          node,
          WriteBudget.Cost.CHANGE,
          VolumeOutcomes.store(node, outcomes),
          verdict -> storingOutcomes.remove(node),
          nowMillis);
    }
  }

  /** A total that is not written comes again with the next question. */
  private void answer(NodeId node, ImageQuestion question, long nowMillis) {
    if (feeds.answer(node, question, state())
        && ImageCleanup.isNews(state(), node, question.removed())) {
      submitFor(
          node,
          WriteBudget.Cost.CHANGE,
          ImageCleanup.store(node, question.removed()),
          verdict -> {},
          nowMillis);
    }
  }

  /**
   * Sends the session's assignments from now on, the complete set first.
   *
   * @param answer told before the first message whether it is the node's session; if not, nothing
   *     is sent
   */
  public void stream(NodeId node, SessionId session, Stream stream, Consumer<Boolean> answer) {
    boolean known = plane.isLeading() && dispatcher.isCurrent(node, session);
    answer.accept(known);
    if (known) {
      feeds.open(node, session, stream, plane.state());
    }
  }

  /** Ends all streams. */
  public void closeStreams() {
    feeds.closeAll();
  }

  /** What came of a probe. */
  public void probed(ProbeResult result) {
    dispatcher.probeResult(result);
  }

  // --- what is known here

  /** The newest state that was told. */
  public ClusterState state() {
    return plane.state();
  }

  public boolean isLeading() {
    return plane.isLeading();
  }

  /** How nodes are to be shown where that differs from what is written. */
  public SortedMap<NodeId, ShownStatus> shown() {
    return plane.isLeading() ? dispatcher.shown(plane.state()) : new TreeMap<>();
  }

  /** The highest epoch that an agent has reported to hold; 0 if none is ahead of this swarm. */
  public long highestEpoch() {
    return dispatcher.highestEpoch();
  }

  public Figures usage(long nowMillis) {
    return dispatcher.usage().at(nowMillis);
  }
}
