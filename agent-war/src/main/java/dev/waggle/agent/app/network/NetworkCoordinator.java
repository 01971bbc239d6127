package dev.waggle.agent.app.network;

import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.FailedNetworks;
import dev.waggle.agent.core.network.PeerProbes;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The desired and the applied state of this node's networks, shared by the agent's loop, the {@link
 * NetworkReconciler} and the tasks. Thread-safe; only the methods that say so block.
 */
public final class NetworkCoordinator {
  private static final Logger LOG = System.getLogger(NetworkCoordinator.class.getName());

  private Desired desired =
      new Desired(
          Optional.empty(),
          0,
          false,
          Optional.empty(),
          Set.of(),
          Set.of(),
          false,
          PeerProbes.UNKNOWN,
          List.of(),
          Set.of(),
          0);
  private Optional<AppliedState> applied = Optional.empty();
  private Optional<DesiredNetworks> savedNetworks = Optional.empty();
  private Optional<LeaseClaims> leases = Optional.empty();
  private final FailedNetworks failedNetworks = new FailedNetworks();
  private boolean hasFullTable;
  private boolean inSession;
  private long sessionLostNanos = System.nanoTime();
  private volatile Runnable reportListener = () -> {};
  private volatile Optional<DataPlane> plane = Optional.empty();

  /** The {@link Desired#hints} count that the reconciler has handled last. */
  private long hintsHandled;

  /** This node's id and data path address. */
  public record Self(NodeId node, String address) {
    public static Self of(NodeIdentity identity) {
      NodeIdentity.Listeners listeners = identity.listeners();
      return new Self(
          identity.nodeId(),
          listeners
              .dataPath()
              .orElseGet(() -> HostAndPort.parseWithDefault(listeners.advertise()).host()));
    }
  }

  /**
   * The desired state, which is the reconciler's whole input.
   *
   * @param fromLeader the leader's table; empty until this process has received one
   * @param index the Raft log index of that table
   * @param left whether the node is in no swarm, and its last task is gone
   * @param ended ids of this node's tasks that no longer run
   * @param stopping ids of the tasks that are about to get their stop signal
   * @param engineUnreachable whether the node cannot tell if its containers still run
   * @param reach the results of probing other machines
   * @param pathWarnings warnings about blocked paths to other machines
   * @param awaited the networks to which a client is attaching a container
   * @param hints incremented whenever the host may have changed
   */
  @RecordBuilder
  record Desired(
      Optional<DesiredNetworks> fromLeader,
      long index,
      boolean left,
      Optional<Self> self,
      Set<String> ended,
      Set<String> stopping,
      boolean engineUnreachable,
      PeerProbes reach,
      List<String> pathWarnings,
      Set<NetworkId> awaited,
      long hints)
      implements NetworkCoordinatorDesiredBuilder.With {
    /** Whether the membership under that id is over: this node has left, or has a new id. */
    boolean hasLeft(NodeId member) {
      return left || self.filter(state -> !state.node().equals(member)).isPresent();
    }
  }

  /**
   * The applied state, which is the reconciler's output.
   *
   * @param unsupported why the host cannot support overlay networks
   * @param networks the table in effect, without the networks that are not ready
   * @param unready the reason for each network that is not ready
   * @param fault why a newer table could not be applied
   * @param leftovers the warning about an earlier node's ports
   */
  record AppliedState(
      Optional<String> unsupported,
      Optional<DesiredNetworks> networks,
      Map<NetworkId, String> unready,
      Optional<String> fault,
      Optional<String> leftovers,
      Optional<NetworkReport> report) {}

  /** Sets the listener that is called, on any thread, when {@link #report} changes. */
  public void onReport(Runnable listener) {
    reportListener = listener;
  }

  /** Returns the network report for the next heartbeat. */
  public synchronized Optional<NetworkReport> report() {
    return applied.flatMap(AppliedState::report).map(report -> report.withLeases(leases));
  }

  /** Warns of an earlier node's ports. Unlike the report, this needs no swarm. */
  public synchronized Optional<String> leftovers() {
    return applied.flatMap(AppliedState::leftovers);
  }

  /**
   * Updates the node's membership, session and tasks.
   *
   * @param self empty if it is in no swarm
   * @param exited tasks whose containers have exited, though their state does not say so yet
   */
  public synchronized void updateNode(
      Optional<Self> self, boolean hasSession, Collection<LocalTask> tasks, Set<TaskId> exited) {
    if (inSession && !hasSession) {
      sessionLostNanos = System.nanoTime();
      notifyAll();
    }
    inSession = hasSession;
    Set<String> ended = new HashSet<>();
    Set<String> stopping = new HashSet<>();
    for (LocalTask task : tasks) {
      String id = task.id().value();
      if (task.withdrawn() || task.state().isTerminal()) {
        ended.add(id);
      } else if (exited.contains(task.id())) {
        ended.add(id);
        if (desired.engineUnreachable()) {
          stopping.add(id); // its status will be late, so report it as stopping
        }
      } else if (desired.stopping().contains(id) && !desired.ended().contains(id)) {
        stopping.add(id);
      }
    }
    setDesired(
        desired
            .with()
            .self(self)
            .left(self.isEmpty() && tasks.isEmpty())
            .ended(ended)
            .stopping(stopping)
            .build());
  }

  /** Sets whether the node cannot tell if its containers still run. */
  public synchronized void engineUnreachable(boolean engineUnreachable) {
    setDesired(desired.withEngineUnreachable(engineUnreachable));
  }

  /** The networks that do not work on this node, in the order of their ids. */
  public synchronized List<NetworkId> brokenNetworks() {
    Stream<NetworkId> unready =
        applied.map(AppliedState::unready).orElse(Map.of()).entrySet().stream()
            .filter(network -> !network.getValue().equals(DataPlane.IN_PROGRESS))
            .map(Map.Entry::getKey);
    return Stream.concat(unready, failedNetworks.recentFailures(System.nanoTime()).stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** Requires the next table to be a full one, as after a new session or a refused message. */
  public synchronized void expectFullTable() {
    hasFullTable = false;
  }

  /**
   * Applies a network table message from the leader.
   *
   * @return false if it is a delta, and this node lacks the full table
   */
  public synchronized boolean onTable(ManagerMessage.Networks message, NodeId self) {
    hasFullTable |= message.whole();
    if (hasFullTable) {
      NetworkTable held =
          message.whole()
              ? NetworkTable.EMPTY
              : desired.fromLeader().map(DesiredNetworks::table).orElse(NetworkTable.EMPTY);
      DesiredNetworks wanted =
          new DesiredNetworks(
              message.fence().swarm(), self, held.apply(message.put(), message.removed()));
      setDesired(
          desired.with().fromLeader(Optional.of(wanted)).index(message.fence().index()).build());
    }
    return hasFullTable;
  }

  /**
   * Blocks until DNS is set up for all containers that the engine has now, running or not.
   *
   * @return false on timeout
   */
  public boolean awaitContainers(Duration timeout) throws InterruptedException {
    AtomicLong due = new AtomicLong(Long.MAX_VALUE);
    refresh(() -> {
      synchronized (this) {
        hintHostChanged();
        due.set(desired.hints());
      }
    });
    synchronized (this) {
      waitUntil(() -> hintsHandled >= due.get(), timeout);
      return hintsHandled >= due.get();
    }
  }

  /** See {@link DataPlane#expectStart}. */
  void expect(String container, long pid) {
    plane.ifPresent(own -> own.expectStart(container, pid));
  }

  /** Reports that an expected container start has succeeded or failed. */
  void onStarted(String container) {
    refresh(() -> {
      plane.ifPresent(own -> own.onStarted(container));
      hintHostChanged();
    });
  }

  private void refresh(Runnable done) {
    plane.ifPresentOrElse(own -> own.refresh(done), done);
  }

  void setPlane(DataPlane serving) {
    plane = Optional.of(serving);
  }

  synchronized void markHandled(Desired done) {
    hintsHandled = done.hints();
    notifyAll();
  }

  synchronized void hintHostChanged() {
    setDesired(desired.withHints(desired.hints() + 1));
  }

  synchronized void setProbeResults(PeerProbes reach, List<String> pathWarnings) {
    setDesired(desired.with().reach(reach).pathWarnings(pathWarnings).build());
  }

  synchronized Duration timeWithoutSession() {
    return inSession ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - sessionLostNanos);
  }

  /** Returns the leader's table, or the saved one until the leader has sent any. */
  synchronized Optional<DesiredNetworks> latestNetworks() {
    return desired
        .fromLeader()
        .or(() -> savedNetworks)
        .filter(wanted -> !desired.hasLeft(wanted.self()));
  }

  /** The rows of {@link #latestNetworks}; none if there is no table. */
  public NetworkTable heldTable() {
    return latestNetworks().map(DesiredNetworks::table).orElse(NetworkTable.EMPTY);
  }

  /** The leader's table, if one has come to this process for this membership. */
  synchronized Optional<DesiredNetworks> fromLeader() {
    return desired.fromLeader().filter(wanted -> !desired.hasLeft(wanted.self()));
  }

  /** Publishes the lease claims at once, without waiting for the reconciler. */
  void setLeaseClaims(Set<NetworkId> awaited, Optional<LeaseClaims> claims) {
    boolean changed;
    synchronized (this) {
      changed = !leases.equals(claims);
      leases = claims;
      setDesired(desired.withAwaited(awaited));
    }
    if (changed) {
      reportListener.run();
    }
  }

  /** Blocks until a container can join the network. On failure or timeout, returns the reason. */
  synchronized Optional<String> awaitBridge(NetworkId network, Duration timeout)
      throws InterruptedException {
    BooleanSupplier ready =
        () ->
            appliedNetworks().stream()
                .flatMap(wanted -> wanted.activeNetworks().stream())
                .anyMatch(row -> row.id().equals(network));
    waitUntil(
        () -> ready.getAsBoolean() || applied.flatMap(AppliedState::unsupported).isPresent(),
        timeout);
    return ready.getAsBoolean() ? Optional.empty() : Optional.of(waitReason(network));
  }

  /** Blocks until every node with a session routes to this leased address, or the timeout. */
  synchronized void awaitRoutes(NetworkId network, String ip, Duration timeout)
      throws InterruptedException {
    waitUntil(
        () ->
            !inSession
                || fromLeader().stream()
                    .flatMap(wanted ->
                        wanted.table().members().stream()
                            .filter(one -> one.node().equals(wanted.self())))
                    .filter(one -> one.isLease() && one.addressOn(network).equals(Optional.of(ip)))
                    .allMatch(lease -> lease.trafficState() == TrafficState.DRAINED),
        timeout);
  }

  synchronized Optional<DesiredNetworks> savedNetworks() {
    return savedNetworks;
  }

  synchronized void setSavedNetworks(Optional<DesiredNetworks> written) {
    savedNetworks = written;
  }

  synchronized Optional<DesiredNetworks> appliedNetworks() {
    return applied.flatMap(AppliedState::networks);
  }

  /** Blocks until the desired state differs from {@code known}, or the timeout. Returns it. */
  synchronized Desired awaitChange(Optional<Desired> known, Duration timeout)
      throws InterruptedException {
    waitUntil(() -> !known.equals(Optional.of(desired)), timeout);
    return desired;
  }

  void setApplied(AppliedState state) {
    boolean changed;
    synchronized (this) {
      changed = !applied.flatMap(AppliedState::report).equals(state.report());
      applied = Optional.of(state);
      if (state.fault().isEmpty() && state.unsupported().isEmpty()) {
        state.networks().ifPresent(failedNetworks::clearWorking);
      }
      notifyAll();
    }
    if (changed) {
      reportListener.run();
    }
  }

  /** Whether the host supports overlay networks. Waits for its first check, up to the timeout. */
  synchronized boolean supportsNetworks(Duration timeout) throws InterruptedException {
    waitUntil(() -> applied.isPresent(), timeout);
    return applied.filter(state -> state.unsupported().isEmpty()).isPresent();
  }

  /** Blocks until the task can join the networks (names by id). On timeout, returns the reason. */
  synchronized Optional<String> awaitNetworks(
      TaskId task, Map<NetworkId, String> networks, Duration timeout) throws InterruptedException {
    waitUntil(() -> firstMissing(task, networks).isEmpty(), timeout);
    Optional<NetworkId> missing = firstMissing(task, networks);
    missing
        .filter(network -> !waitReason(network).equals(DataPlane.IN_PROGRESS))
        .ifPresent(network -> failedNetworks.recordFailure(network, System.nanoTime()));
    return missing.map(network ->
        FrozenText.NETWORK_WAIT.text(networks.getOrDefault(network, ""), waitReason(network)));
  }

  /**
   * Removes a task from this node's load balancers, and blocks until all nodes have done so, or the
   * timeout. Without a session it does not wait, because no confirmation could arrive.
   *
   * @return whether the task may have received connections until now
   */
  synchronized boolean drain(TaskId task, Duration timeout) throws InterruptedException {
    if (desired.ended().contains(task.value())
        || trafficState(desired.fromLeader().or(this::appliedNetworks), task)
                .orElse(TrafficState.NOT_YET_SERVING)
            == TrafficState.NOT_YET_SERVING) {
      return false;
    }
    Set<String> stopping = new HashSet<>(desired.stopping());
    stopping.add(task.value());
    setDesired(desired.withStopping(stopping));
    // Wait for the applied table, too: local mode removes aliases only from a drained task.
    BooleanSupplier isOver =
        () ->
            !inSession
                || Stream.of(desired.fromLeader(), appliedNetworks())
                    .allMatch(wanted ->
                        trafficState(wanted, task).orElse(TrafficState.DRAINED)
                            == TrafficState.DRAINED);
    waitUntil(isOver, timeout);
    if (!isOver.getAsBoolean()) {
      LOG.log(
          Level.WARNING,
          "stopping task {0}, although not all load balancers have confirmed its removal within"
              + " {1} s. Requests may fail: check the load of this node and of the others",
          task.value(),
          timeout.toSeconds());
    }
    return true;
  }

  private Optional<NetworkId> firstMissing(TaskId task, Map<NetworkId, String> networks) {
    Set<NetworkId> readyNetworks =
        appliedNetworks().stream()
            .flatMap(wanted -> wanted.table().networks().stream())
            .map(NetworkRow::id)
            .collect(Collectors.toSet());
    boolean known = trafficState(appliedNetworks(), task).isPresent();
    return networks.keySet().stream()
        .filter(network -> !known || !readyNetworks.contains(network))
        .findFirst();
  }

  private String waitReason(NetworkId network) {
    return applied
        .flatMap(state ->
            state
                .unsupported()
                .or(state::fault)
                .or(() -> Optional.ofNullable(state.unready().get(network))))
        .orElse(DataPlane.IN_PROGRESS);
  }

  private static Optional<TrafficState> trafficState(
      Optional<DesiredNetworks> wanted, TaskId task) {
    return wanted
        .flatMap(one ->
            one.table().members().stream()
                .filter(member -> member.id().equals(task.value()))
                .findFirst())
        .map(MemberRow::trafficState);
  }

  private void setDesired(Desired next) {
    if (!next.equals(desired)) {
      desired = next;
      notifyAll();
    }
  }

  private void waitUntil(BooleanSupplier done, Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    for (long left = timeout.toNanos();
        left > 0 && !done.getAsBoolean();
        left = end - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }
}
