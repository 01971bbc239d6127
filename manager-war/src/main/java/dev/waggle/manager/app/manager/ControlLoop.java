package dev.waggle.manager.app.manager;

import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch.Stream;
import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.agents.dispatch.ShownStatus;
import dev.waggle.manager.core.agents.dispatch.UnreadBeats;
import dev.waggle.manager.core.agents.dispatch.WriteBudget;
import dev.waggle.manager.core.agents.nettable.Pace;
import dev.waggle.manager.core.leader.ClusterClock;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.leader.Leader;
import dev.waggle.manager.core.leader.Proposal;
import dev.waggle.manager.core.reading.monitor.Durations;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.ProposalLog;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.usage.Figures;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.Hosting;
import dev.waggle.node.Threads;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The one thread on which a manager decides. Calls come from any thread and become events; after
 * each batch of events the {@link Leader} takes a turn, which this thread carries out. The queue is
 * bounded by its callers: request threads, each with one event, and the log.
 */
final class ControlLoop implements AutoCloseable {

  private static final Logger LOG = System.getLogger(ControlLoop.class.getName());
  private static final long MAX_WAIT_MILLIS = 1_000;
  private static final int BATCH = 1_024;

  /** In a large swarm, where waking up for each heartbeat would cost more than reading it. */
  private static final long BEATS_READ_EVERY_MILLIS = 50;

  /** What failed may fail again until another manager leads: not thousands of times a second. */
  private static final long AFTER_FAULT_MILLIS = 100;

  /** What is known of the other managers; no call blocks. */
  interface Peers {
    /** Managers whose part of the log answers. */
    Set<NodeId> heardByLog();

    /** Managers that are short of disk space, if the others are no quorum. */
    default List<NodeId> fullDisks() {
      return List.of();
    }

    /** Asks all managers, this one first, whether machines answer; results come on any thread. */
    void probe(List<ProbeRequest> requests, Consumer<ProbeResult> result);
  }

  private final NodeId self;
  private final ProposalLog log;
  private final Consumer<String> stepDown;
  private final Peers peers;
  private final LongSupplier nanoTime;
  private final ClusterClock clock;
  private final Leader leader;
  private final LinkedBlockingQueue<Runnable> events = new LinkedBlockingQueue<>();

  private final UnreadBeats unreadBeats = new UnreadBeats(); // guarded by itself

  /** Whether a turn is on its way for the news in those. */
  private final AtomicBoolean readsSoon = new AtomicBoolean();

  private final Thread thread;
  private long againAtMillis;
  private long readAtMillis = Long.MAX_VALUE;
  private volatile SortedMap<NodeId, ShownStatus> shown = new TreeMap<>();
  private volatile Figures usage = Figures.NONE;
  private volatile long highestEpoch;
  private volatile long lastTurnMillis;
  private volatile long lastTurnNanos;
  private volatile Durations commits = Durations.NONE;
  private final AtomicLong failedProposals = new AtomicLong();
  private volatile boolean isLarge;
  private volatile boolean closed;

  /**
   * A loop that begins with {@link #start}.
   *
   * @param stepDown told why this node should not lead any more
   */
  ControlLoop(NodeId self, ProposalLog log, Consumer<String> stepDown, Peers peers) {
    this(self, log, stepDown, peers, System::nanoTime);
  }

  /**
   * The same, by another clock.
   *
   * @param nanoTime a monotonic clock in nanoseconds
   */
  ControlLoop(
      NodeId self, ProposalLog log, Consumer<String> stepDown, Peers peers, LongSupplier nanoTime) {
    this.self = self;
    this.log = log;
    this.stepDown = stepDown;
    this.peers = peers;
    this.nanoTime = nanoTime;
    this.lastTurnNanos = nanoTime.getAsLong();
    this.clock = new ClusterClock(nanoTime);
    this.leader = Leader.of(self, limits(), ControlLoop::entryBytes);
    this.thread = Threads.daemon("waggle-control", this::run);
  }

  static ControlLimits limits() {
    return ControlLimits.forHeap(Hosting.heap());
  }

  static long entryBytes(Change change) {
    return EntryCodec.size(change);
  }

  void start() {
    thread.start();
  }

  /** Runs the event on the control thread, before the next turn. */
  void post(Runnable event) {
    events.add(event);
  }

  /** How nodes are to be shown where that differs from what is written; as of the last turn. */
  SortedMap<NodeId, ShownStatus> shown() {
    return shown;
  }

  /** As of the last turn. The figures expire also while a turn hangs. */
  Figures usage() {
    Figures last = usage;
    return last.at(last.nowMillis() + sinceLastTurn().toMillis());
  }

  /** With the cluster time of the last turn, which an idle log does not tell; for any thread. */
  LeaderContext lastTurn() {
    return LeaderContext.now(lastTurnMillis, self);
  }

  /** The highest epoch that an agent has reported to hold, as of the last turn; 0 if none. */
  long highestEpoch() {
    return highestEpoch;
  }

  /** How long ago the last turn ended without a fault. */
  Duration sinceLastTurn() {
    return Duration.ofNanos(nanoTime.getAsLong() - lastTurnNanos);
  }

  /** How long this manager's proposals took to commit. */
  Durations commits() {
    return commits;
  }

  long failedProposals() {
    return failedProposals.get();
  }

  /** An entry was applied here, in the order of the log. */
  void applied(Applied entry) {
    post(
        () -> {
          clock.notBefore(entry.state().clusterMillis());
          leader.applied(entry);
        });
  }

  /** The state came from elsewhere than an entry. */
  void restored(ClusterState state) {
    post(
        () -> {
          clock.notBefore(state.clusterMillis());
          leader.restored(state);
        });
  }

  /** This node leads, and an entry of the term is applied here. */
  void leading(long term) {
    post(() -> leader.leading(term, clock.millis()));
  }

  /** This node does not lead any more; the streams are closed. */
  void following() {
    post(leader::following);
  }

  /** The answer to a command, given once the round that decided it is committed and applied. */
  <R> CompletableFuture<Verdict<R>> submit(
      Command<R> command, Optional<ForwardedRequest> forwarded) {
    return answer(answer -> leader.submit(command, forwarded, answer, clock.millis()));
  }

  <R> CompletableFuture<Verdict<R>> submitFor(
      NodeId node, WriteBudget.Cost cost, Command<R> command) {
    return answer(answer -> leader.submitFor(node, cost, command, answer, clock.millis()));
  }

  CompletableFuture<Verdict<ManagerMessage>> open(Hello hello, String address) {
    return answer(answer -> leader.open(hello, address, answer, clock.millis()));
  }

  CompletableFuture<Verdict<Integer>> statuses(NodeId node, SessionId session, Statuses statuses) {
    return answer(answer -> leader.report(node, session, statuses, answer, clock.millis()));
  }

  private <T> CompletableFuture<T> answer(Consumer<Consumer<T>> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    post(() -> question.accept(answer::complete));
    return answer;
  }

  /**
   * In a large swarm it is answered at once. A round may take seconds there, and each agent whose
   * heartbeat timed out would dial anew. An agent without a session learns that from its stream.
   */
  void heartbeat(
      NodeId node, SessionId session, Heartbeat beat, Consumer<Dispatcher.Heard> answer) {
    if (isLarge) {
      note(node, session, beat, true);
      answer.accept(Dispatcher.Heard.GOES_ON);
    } else {
      post(
          () -> {
            readBeats(); // they came before
            answer.accept(leader.heartbeat(node, session, beat, clock.millis()));
          });
    }
  }

  /** Keeps a heartbeat for the next turn. Only one with news causes a turn. */
  void note(NodeId node, SessionId session, Heartbeat beat, boolean hasNews) {
    synchronized (unreadBeats) {
      unreadBeats.add(node, session, beat, processMillis());
    }
    if (hasNews && !readsSoon.getAndSet(true)) {
      post(() -> readAtMillis = clock.millis() + (isLarge ? BEATS_READ_EVERY_MILLIS : 0));
    }
  }

  void stream(NodeId node, SessionId session, Stream stream, Consumer<Boolean> answer) {
    post(() -> leader.stream(node, session, stream, answer));
  }

  private void run() {
    while (!closed) {
      try {
        takeEvents();
        leader.fullDisks(peers.fullDisks());
        carryOut(leader.turn(LeaderContext.now(clock.millis(), self), this::propose));
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException | Error fault) {
        // An error, too: a leader whose thread is gone would lead on and decide nothing.
        LOG.log(Level.ERROR, "the leader's control loop failed", fault);
        againAtMillis = clock.millis() + AFTER_FAULT_MILLIS;
        stepDown.accept("the leader's control loop failed: " + fault);
      }
    }
  }

  private void takeEvents() throws InterruptedException {
    long wait = Math.min(Math.min(againAtMillis, readAtMillis) - clock.millis(), MAX_WAIT_MILLIS);
    Runnable event = wait <= 0 ? events.poll() : events.poll(wait, TimeUnit.MILLISECONDS);
    for (int taken = 0; event != null && taken < BATCH; taken++) {
      event.run();
      event = taken + 1 < BATCH ? events.poll() : null;
    }
    if (readAtMillis <= clock.millis()) {
      readAtMillis = Long.MAX_VALUE;
      readsSoon.set(false);
    }
    readBeats();
  }

  private void readBeats() {
    Collection<UnreadBeats.Unread> unread;
    synchronized (unreadBeats) {
      unread = unreadBeats.take();
    }
    leader.heartbeats(unread, processMillis(), clock.millis());
  }

  private long processMillis() {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
  }

  private void carryOut(Leader.Turn turn) {
    againAtMillis = turn.againAtMillis();
    turn.stepDown().ifPresent(stepDown);
    if (!turn.probes().isEmpty()) {
      peers.probe(turn.probes(), result -> post(() -> leader.probed(result)));
    }
    if (turn.listens()) {
      leader.heardByLog(peers.heardByLog(), processMillis(), clock.millis());
    }
    shown = leader.shown();
    usage = leader.usage(clock.millis());
    isLarge = leader.state().nodes().size() > Pace.FEW_NODES;
    highestEpoch = leader.highestEpoch();
    lastTurnMillis = clock.millis();
    lastTurnNanos = nanoTime.getAsLong();
  }

  private void propose(Proposal proposal) {
    leader.sent(proposal.number(), clock.millis());
    long began = nanoTime.getAsLong();
    log.propose(
        proposal.transaction(),
        outcome -> {
          long nanos = nanoTime.getAsLong() - began;
          post(() -> done(proposal.number(), outcome, nanos));
        });
  }

  private void done(long number, Outcome outcome, long nanos) {
    if (outcome instanceof Outcome.Committed) {
      Durations before = commits; // only this thread writes it
      commits = before.plus(nanos);
    } else {
      failedProposals.incrementAndGet();
      LOG.log(Level.INFO, "proposal " + number + ": " + outcome);
    }
    leader.proposalDone(number, outcome);
  }

  /** Ends the thread and the streams; what waits is never answered by it again. */
  @Override
  public void close() {
    closed = true;
    Threads.end(Duration.ofSeconds(5), thread);
    leader.closeStreams();
  }
}
