package dev.waggle.sim.manager;

import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.adapter.raft.OwnEntries;
import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.agents.dispatch.UnreadHeartbeats;
import dev.waggle.manager.core.leader.ClusterClock;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.leader.ControlPlane;
import dev.waggle.manager.core.leader.Deciders;
import dev.waggle.manager.core.leader.Leader;
import dev.waggle.manager.core.leader.Proposal;
import dev.waggle.manager.core.membership.lifecycle.NodeEvent;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.HeartbeatCodec;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.lifecycle.SimDataDirectory;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.sim.world.Wire;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.CRC32;

/** Drives a manager's {@link Leader} in virtual time: its replica, its log, its network. */
public final class SimManager {
  private final Simulation world;
  private final SimHost host;
  private final SimDataDirectory.StoredLog files;
  private final Dispatcher dispatcher;
  private final Leader leader;
  private final ClusterClock clock;
  private final SimProbes probes;
  private final SimStreams streams;
  private final SimSearches searches;
  private final OwnEntries own = new OwnEntries();
  private final Forgetful forgetful = new Forgetful();
  private final UnreadHeartbeats unread = new UnreadHeartbeats();
  private final StateHash hash = new StateHash();
  private ClusterState state = ClusterState.empty();
  private long term;
  private boolean isTurning;
  private boolean again;
  private long againAtMillis;
  private long wakeUp = Long.MAX_VALUE;

  public SimManager(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
    this.files = host.dataDirectory().log().orElseThrow();
    this.dispatcher = new Dispatcher(host.id());
    this.leader =
        new Leader(
            dispatcher,
            new ControlPlane(
                deciders(),
                world.has(Bug.OWN_PAUSE_COUNTED) ? new BlindJudge(dispatcher) : dispatcher,
                ControlLimits.DEFAULT,
                EntryCodec::size));
    this.clock = new ClusterClock(() -> TimeUnit.MILLISECONDS.toNanos(host.millis()));
    this.probes = new SimProbes(world, host, this::probed);
    this.streams = new SimStreams(world, host, leader);
    this.searches = new SimSearches(world, this);
  }

  private List<Decider> deciders() {
    List<Decider> inOrder =
        new ArrayList<>(
            world.has(Bug.PLACED_BEFORE_SESSIONS)
                ? Deciders.inOrder(dispatcher, ControlLimits.DEFAULT, _ -> true)
                : Deciders.inOrder(dispatcher, ControlLimits.DEFAULT));
    if (world.has(Bug.PAUSE_KEEPS_CONSENT)) {
      inOrder.add(new SparesPaused());
    }
    if (world.has(Bug.RESTARTS_FORGOTTEN)) {
      inOrder.add(0, forgetful);
    }
    inOrder.add(0, new PolicyMistakes(world));
    inOrder.add(new ScalingMistakes(world));
    inOrder.add(new DataMistakes(world));
    return inOrder;
  }

  /** Runs the first turn of the control loop. Events and deadlines trigger later turns. */
  public void start() {
    searches.start();
    if (files.applied().appliedIndex() > 0) {
      install(files.applied().snapshot());
    }
    poke();
  }

  public SimHost host() {
    return host;
  }

  public SimLog log() {
    return files.of();
  }

  public ClusterState state() {
    return state;
  }

  public Dispatcher dispatcher() {
    return dispatcher;
  }

  public boolean isLeading() {
    return leader.isLeading();
  }

  public long term() {
    return term;
  }

  public long appliedIndex() {
    return state.appliedIndex();
  }

  public byte[] snapshot() {
    return EntryCodec.encode(state.snapshot());
  }

  /** Returns a hash of all objects in the state, updated with each entry. */
  public long hash() {
    return hash.value();
  }

  /** Returns the size and checksum of a snapshot, for comparing replicas. */
  public String digest() {
    CRC32 crc = new CRC32();
    byte[] bytes = snapshot();
    crc.update(bytes);
    return bytes.length + " bytes, " + Long.toHexString(crc.getValue());
  }

  // --- the log

  public void apply(SimLog.Entry entry) {
    Applied applied = applied(entry);
    state = applied.state();
    hash.applied(applied);
    files.keep(state);
    if (withoutNodes(applied).events().size() < applied.events().size()) {
      tellLifecycle();
    }
    if (log() == world.log()) {
      world.invariants().applied(this, applied);
    }
    clock.advanceTo(state.clusterMillis());
    leader.onApplied(world.has(Bug.NODE_CHANGES_OVERLOOKED) ? withoutNodes(applied) : applied);
    searches.stateChanged();
    poke();
  }

  private void tellLifecycle() {
    host.later(0, () -> host.node().orElseThrow().tell(new NodeEvent.StateChanged()));
  }

  private static Applied withoutNodes(Applied entry) {
    List<ClusterEvent> others =
        entry.events().stream()
            .filter(event -> event.ref().kind() != ObjectKind.NODE)
            .filter(event -> event.ref().kind() != ObjectKind.CLUSTER)
            .toList();
    return new Applied(entry.state(), entry.voidReason(), others);
  }

  private Applied applied(SimLog.Entry entry) {
    if (entry.isFirstOfLeader()) {
      return new Applied(
          StateReducer.skip(state, entry.index(), entry.term()), Optional.empty(), List.of());
    }
    Transaction tx = own.take(entry.bytes()).orElseGet(entry::transaction);
    // The replicas' hashes are of encoded objects, so they miss what the codec changes.
    world
        .invariants()
        .require(
            tx.equals(entry.transaction()),
            () -> "the leader applies other values than its followers at index " + entry.index());
    long term = world.has(Bug.TERM_NOT_CHECKED) ? tx.term() : entry.term();
    Applied applied = StateReducer.apply(state, entry.index(), term, tx);
    boolean isOver = tx.term() != entry.term();
    Invariants invariants = world.invariants();
    invariants.require(
        isOver || applied.voidReason().isEmpty(), () -> "void entry: " + applied.voidReason());
    invariants.require(
        !isOver || applied.voidReason().isPresent(),
        () -> "an entry counts whose term was over: " + tx);
    return applied;
  }

  public void install(Snapshot snapshot) {
    state = ClusterState.of(snapshot);
    hash.installed(snapshot);
    files.keep(state);
    tellLifecycle();
    world.trace().line(host.name(), "snapshot at " + state.appliedIndex());
    if (log() == world.log()) {
      world.invariants().installed(this);
    }
    clock.advanceTo(state.clusterMillis());
    leader.onRestored(state);
    poke();
  }

  void leading(long newTerm) {
    term = newTerm;
    forgetful.newTerm();
    leader.onElected(newTerm, clock.millis());
    poke();
  }

  public void following() {
    if (leader.isLeading()) {
      world.trace().line(host.name(), "follows");
      leader.onDeposed();
      poke();
    }
  }

  // --- the control loop

  public <R> void submit(
      Command<R> command, Optional<ForwardedRequest> forwarded, Consumer<Verdict<R>> answer) {
    leader.submit(command, forwarded, answer, clock.millis());
    poke();
  }

  /** Runs turns until nothing changes. A call during a turn queues another turn. */
  private void poke() {
    again = true;
    if (isTurning) {
      return;
    }
    isTurning = true;
    while (again) {
      again = false;

      List<Proposal> proposed = new ArrayList<>();
      readHeartbeats();
      Leader.Turn turn = leader.turn(context(), proposed::add);
      proposed.forEach(this::propose); // a proposal may depose this leader
      carryOut(turn);
    }
    isTurning = false;
    wakeUpAt(againAtMillis);
  }

  private void carryOut(Leader.Turn turn) {
    againAtMillis = turn.nextTurnMillis();
    turn.probes().forEach(probes::send);
    turn.stepDown().ifPresent(why -> host.later(1, () -> log().stepDown(host, why)));
    if (turn.pollRaft() && (leader.isLeading() || !world.has(Bug.EARLIER_SILENCE_FORGOTTEN))) {
      leader.onRaftContact(log().group().reachedBy(host), host.millis(), clock.millis());
    }
  }

  private void propose(Proposal proposal) {
    describe(proposal.transaction());
    log()
        .propose(
            host,
            own,
            proposal.transaction(),
            outcome -> {
              world.trace().line(host.name(), "outcome " + outcome);
              leader.onProposalDone(proposal.number(), outcome);
              poke();
            });
  }

  private void describe(Transaction tx) {
    StringBuilder line = new StringBuilder("proposes");
    tx.changes().stream()
        .limit(6)
        .forEach(c -> line.append(" %s %.8s".formatted(c.ref().kind(), c.ref().key())));
    world.trace().line(host.name(), line + " (" + tx.changes().size() + ")");
  }

  private void wakeUpAt(long deadline) {
    long at = Math.max(world.now() + 1, world.now() + deadline - clock.millis());
    if (at < wakeUp) {
      wakeUp = at;
      host.later(
          at - world.now(),
          () -> {
            // A superseded timer must not reset the pending one, or timers would multiply.
            wakeUp = wakeUp == at ? Long.MAX_VALUE : wakeUp;
            if (host.manager().filter(m -> m == this).isPresent()) { // else it was closed since
              poke();
            }
          });
    }
  }

  public DecisionContext context() {
    return context(world, host, clock.millis());
  }

  public static DecisionContext context(Simulation world, SimHost host, long clusterNow) {
    return new DecisionContext() {
      @Override
      public long clusterMillis() {
        return clusterNow;
      }

      @Override
      public Instant wallClock() {
        return host.wallClock();
      }

      @Override
      public String freshId() {
        return world.idDice().id();
      }

      @Override
      public String leaderNode() {
        return host.id().value();
      }
    };
  }

  private void probed(ProbeResult result) {
    leader.onProbeResult(result);
    poke();
  }

  // --- sessions

  public void hello(SimHost from, Hello hello, Consumer<byte[]> answer, Runnable refused) {
    if (!leader.isLeading()) {
      Optional<SimHost> another = log().leader().filter(l -> l != host);
      another.ifPresentOrElse(
          l ->
              answer.accept(
                  Wire.of(
                      new ManagerMessage.NotLeader(
                          new ManagerAddress(l.id(), l.name() + ":2377")))),
          refused);
      return;
    }
    if (world.has(Bug.SESSION_WITHOUT_COMMIT)) {
      dispatcher.open(hello, from.name()).decide(new Draft(state), context());
      Optional.ofNullable(dispatcher.sessions().get(from.id()))
          .map(id ->
              new ManagerMessage.SessionStarted(
                  1, id, Duration.ofSeconds(1), List.of(), Optional.empty(), false))
          .ifPresent(started -> answer.accept(Wire.of(started)));
      return;
    }
    leader.open(
        hello,
        from.name(),
        verdict -> {
          if (verdict instanceof Verdict.Accepted<ManagerMessage> accepted) {
            answer.accept(Wire.of(accepted.result()));
          } else {
            refused.run();
          }
        },
        clock.millis());
    poke();
  }

  /** Opens the assignment stream of an agent's session. */
  public void stream(SimHost to, SessionId id, int attempt) {
    streams.open(to, id, attempt);
    poke();
  }

  /** Silently drops all further messages on the node's stream. */
  public void deafen(NodeId node) {
    streams.deafen(node);
  }

  public void heartbeat(SimHost from, SessionId id, Heartbeat heartbeat, Consumer<Boolean> answer) {
    readHeartbeats();
    answer.accept(
        leader.heartbeat(from.id(), id, withPlantedBug(heartbeat), clock.millis())
            == HeartbeatResult.ACCEPTED);
    poke();
  }

  /** Receives a line of a heartbeat stream. Returns false if this manager does not lead. */
  public boolean note(SimHost from, SessionId id, HeartbeatCodec.Read read) {
    unread.add(from.id(), id, withPlantedBug(read.heartbeat()), host.millis());
    if (read.changed()) {
      poke();
    }
    return isLeading();
  }

  private void readHeartbeats() {
    leader.heartbeats(unread.drain(), host.millis(), clock.millis());
  }

  private Heartbeat withPlantedBug(Heartbeat heartbeat) {
    return world.has(Bug.DEAF_STREAM_TRUSTED)
        ? new Heartbeat(
            Long.MAX_VALUE, heartbeat.refused(), heartbeat.notReady(), heartbeat.beside())
        : heartbeat;
  }

  public void report(SimHost from, SessionId id, Statuses statuses, Consumer<Boolean> answer) {
    boolean early = world.has(Bug.REPORT_ACKNOWLEDGED_BEFORE_COMMIT);
    if (early) {
      answer.accept(true);
    }
    leader.report(
        from.id(),
        id,
        statuses,
        verdict -> {
          if (!early) {
            answer.accept(verdict instanceof Verdict.Accepted);
          }
        },
        clock.millis());
    poke();
  }

  /** Whether the node's agent was told its role and the managers as they are now. */
  public boolean hasToldRoles(SimHost to) {
    return state.nodes().get(to.id()).filter(node -> streams.hasTold(node, state)).isPresent();
  }

  /** Nodes with a session. */
  public List<NodeId> connected() {
    return new ArrayList<>(dispatcher.sessions().keySet());
  }
}
