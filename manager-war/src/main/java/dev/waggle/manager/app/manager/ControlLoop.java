package dev.waggle.manager.app.manager;

import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch.Stream;
import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.agents.dispatch.UnreadHeartbeats;
import dev.waggle.manager.core.agents.dispatch.WriteBudget;
import dev.waggle.manager.core.agents.nettable.SwarmThrottle;
import dev.waggle.manager.core.leader.ClusterClock;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.leader.Leader;
import dev.waggle.manager.core.leader.Proposal;
import dev.waggle.manager.core.reading.monitor.Histogram;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.ProposalLog;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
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
 * each batch of events the {@link Leader} runs once (a turn), and this thread carries out the
 * result. The queue is bounded by its callers: request threads, each with one event, and the log.
 */
final class ControlLoop implements AutoCloseable {

  private static final Logger LOG = System.getLogger(ControlLoop.class.getName());
  private static final long MAX_WAIT_MILLIS = 1_000;
  private static final int BATCH = 1_024;

  /** Batches heartbeats in a large swarm, because waking up costs more than handling one. */
  private static final long HEARTBEATS_READ_EVERY_MILLIS = 50;

  /** The pause after a fault, which may recur until another manager leads. */
  private static final long AFTER_FAULT_MILLIS = 100;

  /** Access to the other managers. No call blocks. */
  interface Peers {
    Set<NodeId> reachableByRaft();

    /** Returns the managers that are short of disk space, unless the rest form a quorum. */
    default List<NodeId> fullDisks() {
      return List.of();
    }

    /** Probes machines from all managers, this one first. Results arrive on any thread. */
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

  private final UnreadHeartbeats unreadHeartbeats = new UnreadHeartbeats(); // guarded by itself

  /** Whether a turn is already scheduled to process the unread heartbeats. */
  private final AtomicBoolean readScheduled = new AtomicBoolean();

  private final Thread thread;
  private long nextTurnMillis;
  private long readAtMillis = Long.MAX_VALUE;
  private volatile SortedMap<NodeId, LiveStatus> liveStatuses = new TreeMap<>();
  private volatile UsageSnapshot usage = UsageSnapshot.NONE;
  private volatile long highestEpoch;
  private volatile long lastTurnMillis;
  private volatile long lastTurnNanos;
  private volatile Histogram commitTimes = Histogram.NONE;
  private final AtomicLong failedProposals = new AtomicLong();
  private volatile boolean isLargeSwarm;
  private volatile boolean closed;

  /**
   * @param stepDown called with the reason when this node should give up leadership
   */
  ControlLoop(NodeId self, ProposalLog log, Consumer<String> stepDown, Peers peers) {
    this(self, log, stepDown, peers, System::nanoTime);
  }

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

  /** Returns the nodes' live statuses that differ from the stored ones, as of the last turn. */
  SortedMap<NodeId, LiveStatus> liveStatuses() {
    return liveStatuses;
  }

  /** Returns resource usage as of the last turn. The figures expire even if a turn hangs. */
  UsageSnapshot usage() {
    UsageSnapshot last = usage;
    return last.at(last.nowMillis() + sinceLastTurn().toMillis());
  }

  /** Returns a context with the last turn's cluster time, which is newer than an idle log's. */
  LeaderContext lastTurnContext() {
    return LeaderContext.now(lastTurnMillis, self);
  }

  /** The highest epoch (count of swarm recreations) that an agent has reported; 0 if none. */
  long highestEpoch() {
    return highestEpoch;
  }

  /** How long ago the last turn ended without a fault. */
  Duration sinceLastTurn() {
    return Duration.ofNanos(nanoTime.getAsLong() - lastTurnNanos);
  }

  Histogram commitTimes() {
    return commitTimes;
  }

  long failedProposals() {
    return failedProposals.get();
  }

  /** Called for each applied entry, in log order. */
  void onApplied(Applied entry) {
    post(() -> {
      clock.advanceTo(entry.state().clusterMillis());
      leader.onApplied(entry);
    });
  }

  /** Called when the state was replaced by a snapshot. */
  void onRestored(ClusterState state) {
    post(() -> {
      clock.advanceTo(state.clusterMillis());
      leader.onRestored(state);
    });
  }

  /** Called when this node leads and has applied an entry of its term. */
  void onLeading(long term) {
    post(() -> leader.onElected(term, clock.millis()));
  }

  /** Called when this node no longer leads. Closes the agents' streams. */
  void onFollowing() {
    post(leader::onDeposed);
  }

  /** The answer to a command, given once the round that decided it is committed and applied. */
  <R> CompletableFuture<Verdict<R>> submit(
      Command<R> command, Optional<ForwardedRequest> forwarded) {
    return call(answer -> leader.submit(command, forwarded, answer, clock.millis()));
  }

  <R> CompletableFuture<Verdict<R>> submitFor(
      NodeId node, WriteBudget.Cost cost, Command<R> command) {
    return call(answer -> leader.submitFor(node, cost, command, answer, clock.millis()));
  }

  CompletableFuture<Verdict<ManagerMessage>> openSession(Hello hello, String address) {
    return call(answer -> leader.open(hello, address, answer, clock.millis()));
  }

  void endSession(NodeId node) {
    post(() -> leader.endSession(node));
  }

  CompletableFuture<Verdict<Integer>> report(NodeId node, SessionId session, Statuses statuses) {
    return call(answer -> leader.report(node, session, statuses, answer, clock.millis()));
  }

  private <T> CompletableFuture<T> call(Consumer<Consumer<T>> request) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    post(() -> request.accept(answer::complete));
    return answer;
  }

  /**
   * Handles a heartbeat. In a large swarm it is acknowledged at once, because a turn may take
   * seconds and agents would time out and reconnect. An agent then learns of a lost session from
   * its stream.
   */
  void heartbeat(
      NodeId node,
      SessionId session,
      Heartbeat heartbeat,
      Consumer<Dispatcher.HeartbeatResult> answer) {
    if (isLargeSwarm) {
      queueHeartbeat(node, session, heartbeat, true);
      answer.accept(Dispatcher.HeartbeatResult.ACCEPTED);
    } else {
      post(() -> {
        readHeartbeats(); // keep the order of arrival
        answer.accept(leader.heartbeat(node, session, heartbeat, clock.millis()));
      });
    }
  }

  /** Queues a heartbeat for the next turn, and schedules that turn if it reports a change. */
  void queueHeartbeat(NodeId node, SessionId session, Heartbeat heartbeat, boolean hasChanges) {
    synchronized (unreadHeartbeats) {
      unreadHeartbeats.add(node, session, heartbeat, processMillis());
    }
    if (hasChanges && !readScheduled.getAndSet(true)) {
      post(() -> readAtMillis = clock.millis() + (isLargeSwarm ? HEARTBEATS_READ_EVERY_MILLIS : 0));
    }
  }

  void stream(NodeId node, SessionId session, Stream stream, Consumer<Boolean> answer) {
    post(() -> leader.stream(node, session, stream, answer));
  }

  private void run() {
    while (!closed) {
      try {
        runEvents();
        leader.setFullDisks(peers.fullDisks());
        carryOut(leader.turn(LeaderContext.now(clock.millis(), self), this::propose));
      } catch (InterruptedException _) {
        return;
      } catch (RuntimeException | Error fault) {
        // Catch errors too: a leader without this thread would stay leader and decide nothing.
        LOG.log(Level.ERROR, "the leader's control loop failed", fault);
        nextTurnMillis = clock.millis() + AFTER_FAULT_MILLIS;
        stepDown.accept("the leader's control loop failed: " + fault);
      }
    }
  }

  private void runEvents() throws InterruptedException {
    long wait = Math.min(Math.min(nextTurnMillis, readAtMillis) - clock.millis(), MAX_WAIT_MILLIS);
    Runnable event = wait <= 0 ? events.poll() : events.poll(wait, TimeUnit.MILLISECONDS);
    for (int taken = 0; event != null && taken < BATCH; taken++) {
      event.run();
      event = taken + 1 < BATCH ? events.poll() : null;
    }
    if (readAtMillis <= clock.millis()) {
      readAtMillis = Long.MAX_VALUE;
      readScheduled.set(false);
    }
    readHeartbeats();
  }

  private void readHeartbeats() {
    Collection<UnreadHeartbeats.Unread> unread;
    synchronized (unreadHeartbeats) {
      unread = unreadHeartbeats.drain();
    }
    leader.heartbeats(unread, processMillis(), clock.millis());
  }

  private long processMillis() {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
  }

  private void carryOut(Leader.Turn turn) {
    nextTurnMillis = turn.nextTurnMillis();
    turn.stepDown().ifPresent(stepDown);
    if (!turn.probes().isEmpty()) {
      peers.probe(turn.probes(), result -> post(() -> leader.onProbeResult(result)));
    }
    if (turn.pollRaft()) {
      leader.onRaftContact(peers.reachableByRaft(), processMillis(), clock.millis());
    }
    liveStatuses = leader.liveStatuses();
    usage = leader.usage(clock.millis());
    isLargeSwarm = leader.state().nodes().size() > SwarmThrottle.SMALL_SWARM;
    highestEpoch = leader.highestEpoch();
    lastTurnMillis = clock.millis();
    lastTurnNanos = nanoTime.getAsLong();
  }

  private void propose(Proposal proposal) {
    leader.onProposalSent(proposal.number(), clock.millis());
    long startNanos = nanoTime.getAsLong();
    log.propose(
        proposal.transaction(),
        outcome -> {
          long nanos = nanoTime.getAsLong() - startNanos;
          post(() -> onProposalDone(proposal.number(), outcome, nanos));
        });
  }

  private void onProposalDone(long number, Outcome outcome, long nanos) {
    if (outcome instanceof Outcome.Committed) {
      Histogram before = commitTimes; // only this thread writes it
      commitTimes = before.plus(nanos);
    } else {
      failedProposals.incrementAndGet();
      LOG.log(Level.INFO, "proposal " + number + ": " + outcome);
    }
    leader.onProposalDone(number, outcome);
  }

  /** Stops the thread and closes the streams. Pending requests are never answered. */
  @Override
  public void close() {
    closed = true;
    Threads.end(Duration.ofSeconds(5), thread);
    leader.closeStreams();
  }
}
