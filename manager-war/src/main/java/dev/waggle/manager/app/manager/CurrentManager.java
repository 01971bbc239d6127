package dev.waggle.manager.app.manager;

import dev.waggle.manager.adapter.gate.access.Managers;
import dev.waggle.manager.adapter.gate.agents.HeartbeatReceiver;
import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch;
import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.agents.dispatch.WriteBudget;
import dev.waggle.manager.core.leader.Leader;
import dev.waggle.manager.core.membership.cluster.FormerManagers;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.ManagerView;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState;
import dev.waggle.manager.core.membership.lifecycle.LocalStatus;
import dev.waggle.manager.core.membership.lifecycle.NodeFacts;
import dev.waggle.manager.core.membership.lifecycle.OpenLog;
import dev.waggle.manager.core.raft.NotLeaderException;
import dev.waggle.manager.core.reading.monitor.LogCondition;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.manager.core.reading.monitor.UsageMetrics;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Delegates to the running {@link ManagerRuntime}. While there is none, requests are rejected with
 * Docker's message for the node's state. Thread-safe.
 */
public final class CurrentManager
    implements RequestProposals.Manager,
        ManagerView,
        LeaderView,
        Managers,
        AgentDispatch,
        HeartbeatReceiver {
  private static final long TIMEOUT_SECONDS = 6;
  private final Supplier<LocalStatus> status;
  private final NodeFacts facts;
  private final UnsaidVersions unsaid = new UnsaidVersions();
  private volatile Runnable sessionsListener = () -> {};
  private final List<Runnable> stateListeners = new CopyOnWriteArrayList<>();
  private volatile Optional<ManagerRuntime> runtime = Optional.empty();

  private volatile CompletableFuture<Void> nextChange = new CompletableFuture<>();

  public CurrentManager(Supplier<LocalStatus> status, NodeFacts facts) {
    this.status = status;
    this.facts = facts;
  }

  public void setRuntime(ManagerRuntime started) {
    runtime = Optional.of(started);
    sessionsChanged();
    leadershipChanged();
  }

  /** Returns the lifecycle's view of the Raft log; empty while the log is closed. */
  public Optional<OpenLog> openLog() {
    return runtime.map(RunningLog::new);
  }

  /** Hands leadership on and closes the log, if this node is a manager. */
  public void close() {
    runtime.ifPresent(ManagerRuntime::close);
    runtime = Optional.empty();
    leadershipChanged();
  }

  /** The state as this manager has applied it; empty on a worker. */
  public Optional<ClusterState> localState() {
    return runtime.map(ManagerRuntime::state);
  }

  /** Like {@link #localState}, but also empty if it may be over ten seconds behind. */
  public Optional<ClusterState> caughtUpState() {
    return runtime
        .filter(running -> running.group().wasCaughtUpWithin(Duration.ofSeconds(10)))
        .map(ManagerRuntime::state);
  }

  /** Returns the Raft group; empty on a worker. */
  public Optional<RaftGroup> group() {
    return runtime.map(ManagerRuntime::group);
  }

  /** Returns the Raft log's health, for monitoring; empty on a worker. */
  public Optional<LogCondition> condition() {
    return runtime.map(ManagerRuntime::condition);
  }

  /** Stores the managers' last polled conditions, for {@link #whyNoLeader}. */
  public void setPolledManagers(List<NoLeaderAdvice.Voter> managers) {
    runtime.ifPresent(running -> running.setPolledManagers(managers));
  }

  /** Triggers a reconciliation of the Raft voters with the managers in the state. */
  public void checkRoles() {
    runtime.ifPresent(ManagerRuntime::checkRoles);
  }

  /** Sets the one listener, which must not block. */
  public void onSessionsChanged(Runnable listener) {
    sessionsListener = listener;
  }

  /** Called when the console's sessions may have changed. */
  public void sessionsChanged() {
    sessionsListener.run();
  }

  /** Adds a listener, which must not block. */
  public void onStateChanged(Runnable listener) {
    stateListeners.add(listener);
  }

  /** Called when an entry was applied, or the leader may have changed. */
  public void stateChanged() {
    stateListeners.forEach(Runnable::run);
  }

  /** Called when the leader may have changed. */
  public void leadershipChanged() {
    CompletableFuture<Void> previous = nextChange;
    nextChange = new CompletableFuture<>();
    previous.complete(null);
    stateChanged();
  }

  @Override
  public <R> R submit(Command<R> command) {
    return submit(command, Optional.empty());
  }

  @Override
  public <R> R submit(Command<R> command, Optional<ForwardedRequest> forwarded) {
    requireNotForcing();
    return decide(command, forwarded);
  }

  /** Submits a command on behalf of a node, and charges the node's write budget. */
  public <R> R submitFor(NodeId node, WriteBudget.Cost cost, Command<R> command) {
    requireNotForcing();
    return await(manager().control().submitFor(node, cost, command)).orThrow();
  }

  /** Rejects writes during --force-new-cluster, because a rollback would lose them. */
  private void requireNotForcing() {
    if (status.get().state() instanceof LocalNodeState.Forcing) {
      throw new RejectedException(LeaderErrors.NO_LEADER);
    }
  }

  /** Submits a new or recreated swarm's first command, even during --force-new-cluster. */
  public <R> R submitInitial(Command<R> command) {
    return decide(command, Optional.empty());
  }

  private <R> R decide(Command<R> command, Optional<ForwardedRequest> forwarded) {
    return await(manager().control().submit(command, forwarded)).orThrow();
  }

  @Override
  public ClusterState read() {
    ManagerRuntime manager = manager();
    await(manager.group().readIndex());
    return manager.state();
  }

  @Override
  public ClusterState stale() {
    return manager().state();
  }

  ManagerRuntime manager() {
    return runtime.orElseThrow(() -> RejectedException.unavailable(whyNoManager()));
  }

  private String whyNoManager() {
    LocalSwarm local = status.get().describe(facts);
    if (local.nodeId().isPresent() && !local.error().isEmpty()) {
      return "This node is not a swarm manager. " + local.error();
    }
    return switch (local.controlAvailable() ? LocalSwarm.State.PENDING : local.state()) {
      case INACTIVE, ERROR -> LocalSwarm.IN_NO_SWARM;
      case LOCKED -> LocalSwarm.IS_LOCKED;
      case PENDING -> LocalSwarm.MANAGER_NOT_READY;
      case ACTIVE -> LocalSwarm.IS_WORKER;
    };
  }

  private static <T> T await(Future<T> answer) {
    try {
      return answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException _) {
      throw new RejectedException(LeaderErrors.DEADLINE);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new RejectedException(LeaderErrors.DEADLINE);
    } catch (ExecutionException e) {
      throw new RejectedException(
          e.getCause() instanceof NotLeaderException
              ? LeaderErrors.NO_LEADER
              : LeaderErrors.DEADLINE);
    }
  }

  @Override
  public Optional<NodeId> leaderNode() {
    return runtime.flatMap(ManagerRuntime::leader);
  }

  @Override
  public boolean isReachable(NodeId manager) {
    return runtime.filter(running -> running.isReachable(manager)).isPresent();
  }

  @Override
  public String whyNoLeader() {
    return runtime.map(ManagerRuntime::whyNoLeader).orElse("");
  }

  @Override
  public LogMembers log() {
    return runtime.map(ManagerRuntime::log).orElse(LogMembers.NONE);
  }

  @Override
  public Optional<Leader> leader() {
    return runtime.flatMap(running -> running.leader().flatMap(id -> address(running, id)));
  }

  private static Optional<Leader> address(ManagerRuntime running, NodeId id) {
    return running
        .clusterAddress(id)
        .map(Addressing::socketAddress)
        .map(address -> new Leader(address, id.value()));
  }

  @Override
  public boolean thisNodeLeads() {
    return runtime.filter(ManagerRuntime::leads).isPresent();
  }

  @Override
  public boolean isManager() {
    return runtime.isPresent();
  }

  @Override
  public boolean isStarting() {
    LocalStatus local = status.get();
    return (local.expectsLog(facts)
            || runtime.filter(running -> !running.hasCaughtUp()).isPresent())
        && local.error(facts).isEmpty();
  }

  @Override
  public boolean includes(String nodeId) {
    return runtime
        .filter(running -> FormerManagers.contains(running.state(), new NodeId(nodeId)))
        .isEmpty();
  }

  /** Returns whether the Raft port refuses the node despite its manager certificate. */
  public boolean refusesOnRaftPort(NodeId node) {
    return runtime
        .filter(running ->
            FormerManagers.isRefusedOnRaftPort(
                running.state(), running.log(), running.leader().isPresent(), node))
        .isPresent();
  }

  UsageSnapshot usage() {
    return runtime.map(running -> running.control().usage()).orElse(UsageSnapshot.NONE);
  }

  /** Returns no metrics unless this manager leads. */
  public List<Metric> usageMetrics() {
    ManagerRuntime running = runtime.orElse(null);
    return running != null && thisNodeLeads()
        ? UsageMetrics.of(running.state(), running.control().usage())
        : List.of();
  }

  @Override
  public SortedMap<NodeId, LiveStatus> liveStatuses() {
    return runtime.map(running -> running.control().liveStatuses()).orElseGet(TreeMap::new);
  }

  @Override
  public Optional<ManagerAddress> remoteLeader() {
    return thisNodeLeads()
        ? Optional.empty()
        : runtime.flatMap(running ->
            running
                .leader()
                .flatMap(
                    id -> running.clusterAddress(id).map(addr -> new ManagerAddress(id, addr))));
  }

  /** A manager's own agent connects over loopback, so the advertised address is used for it. */
  @Override
  public void open(Hello hello, String address, Consumer<Verdict<ManagerMessage>> answer) {
    String from =
        Addressing.isLoopback(address)
            ? runtime
                .flatMap(running -> running.clusterAddress(hello.nodeId()))
                .map(Addressing::host)
                .orElse(address)
            : address;
    leaderLoop()
        .ifPresentOrElse(
            control ->
                control
                    .openSession(unsaid.complete(hello, System.nanoTime()), from)
                    .thenAccept(answer),
            () -> answer.accept(Verdict.refused(LeaderErrors.NO_LEADER)));
  }

  @Override
  public void onOldOffer(NodeId node) {
    unsaid.onOldOffer(node, System.nanoTime());
    leaderLoop().ifPresent(control -> control.endSession(node));
  }

  /** Handles a node's heartbeat. Only the leader has sessions. */
  @Override
  public void receive(
      NodeId node,
      SessionId session,
      Heartbeat heartbeat,
      Consumer<Dispatcher.HeartbeatResult> answer) {
    leaderLoop()
        .ifPresentOrElse(
            control -> control.heartbeat(node, session, heartbeat, answer),
            () -> answer.accept(Dispatcher.HeartbeatResult.NO_SESSION));
  }

  @Override
  public boolean receiveOneWay(
      NodeId node, SessionId session, Heartbeat heartbeat, boolean hasChanges) {
    Optional<ControlLoop> control = leaderLoop();
    control.ifPresent(loop -> loop.queueHeartbeat(node, session, heartbeat, hasChanges));
    return control.isPresent();
  }

  @Override
  public void statuses(
      NodeId node, SessionId session, Statuses statuses, Consumer<Verdict<Integer>> answer) {
    leaderLoop()
        .ifPresentOrElse(
            control -> control.report(node, session, statuses).thenAccept(answer),
            () -> answer.accept(Verdict.refused(LeaderErrors.NO_LEADER)));
  }

  @Override
  public void stream(NodeId node, SessionId session, Stream stream, Consumer<Boolean> answer) {
    leaderLoop()
        .ifPresentOrElse(
            control -> control.stream(node, session, stream, answer), () -> answer.accept(false));
  }

  Optional<ControlLoop> leaderLoop() {
    return runtime.filter(ManagerRuntime::leads).map(ManagerRuntime::control);
  }

  @Override
  public CompletionStage<Void> changed() {
    return nextChange;
  }
}
