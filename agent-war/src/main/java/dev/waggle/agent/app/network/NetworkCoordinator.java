package dev.waggle.agent.app.network;

import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.FailedNetworks;
import dev.waggle.agent.core.network.Reach;
import dev.waggle.agent.core.network.Site;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeFaults;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.Duty;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import io.soabase.recordbuilder.core.RecordBuilder;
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
 * NetworkKeeper} and the tasks. Thread-safe; only the methods that say so block.
 */
public final class NetworkCoordinator {
  private Desired desired =
      new Desired(
          Optional.empty(),
          0,
          false,
          Optional.empty(),
          Set.of(),
          Set.of(),
          false,
          Reach.UNKNOWN,
          List.of(),
          Set.of(),
          0);
  private Optional<Standing> standing = Optional.empty();
  private Optional<Site> kept = Optional.empty();
  private Optional<LeaseClaims> leases = Optional.empty();
  private final FailedNetworks failed = new FailedNetworks();
  private boolean hasWhole;
  private boolean inSession;
  private long apartSinceNanos = System.nanoTime();
  private volatile Runnable reported = () -> {};
  private volatile Optional<DataPlane> plane = Optional.empty();

  /** The {@link Desired#hints} of the last desired state that the keeper has acted on. */
  private long hintsTaken;

  /**
   * Who this node is.
   *
   * @param address of its data path
   */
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
   * All that the keeper acts on.
   *
   * @param told the leader's table; empty until one has come to this process
   * @param index of its fence
   * @param left whether the node is in no swarm, and its last task is gone
   * @param ended ids of this node's tasks that run no more
   * @param stopping ids of those that are about to get their stop signal
   * @param blind whether the node cannot tell if its containers still run
   * @param reach what the node has found out about other machines
   * @param closed the ways to other machines that do not work
   * @param awaited the networks that a client is putting a container on
   * @param hints counts the times that the host may have changed
   */
  @RecordBuilder
  record Desired(
      Optional<Site> told,
      long index,
      boolean left,
      Optional<Self> self,
      Set<String> ended,
      Set<String> stopping,
      boolean blind,
      Reach reach,
      List<String> closed,
      Set<NetworkId> awaited,
      long hints)
      implements NetworkCoordinatorDesiredBuilder.With {
    /** Whether the membership as that node is over: this one has left, or has another id. */
    boolean ends(NodeId member) {
      return left || self.filter(now -> !now.node().equals(member)).isPresent();
    }
  }

  /**
   * What the keeper has made of it.
   *
   * @param lack why the host can carry no network
   * @param site what is in effect, without the networks that are not
   * @param unready why those are not
   * @param fault why a newer site is not in effect
   */
  record Standing(
      Optional<String> lack,
      Optional<Site> site,
      Map<NetworkId, String> unready,
      Optional<String> fault,
      Optional<NetworkReport> report) {}

  /** Tells, on the keeper's thread, that there is another {@link #report}. */
  public void onReport(Runnable told) {
    reported = told;
  }

  /** What the next heartbeat says. */
  public synchronized Optional<NetworkReport> report() {
    return standing.flatMap(Standing::report).map(report -> report.withLeases(leases));
  }

  /**
   * How the node stands.
   *
   * @param self empty if it is in no swarm
   * @param exited tasks whose containers have exited, though their state does not say so yet
   */
  public synchronized void node(
      Optional<Self> self, boolean hasSession, Collection<LocalTask> tasks, Set<TaskId> exited) {
    if (inSession && !hasSession) {
      apartSinceNanos = System.nanoTime();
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
        if (desired.blind()) {
          stopping.add(id); // its status will not tell the other nodes soon
        }
      } else if (desired.stopping().contains(id) && !desired.ended().contains(id)) {
        stopping.add(id);
      }
    }
    want(
        desired
            .with()
            .self(self)
            .left(self.isEmpty() && tasks.isEmpty())
            .ended(ended)
            .stopping(stopping)
            .build());
  }

  /** Whether the node cannot tell if its containers still run. */
  public synchronized void blind(boolean blind) {
    want(desired.withBlind(blind));
  }

  /** The networks that do not work on this node, in the order of their ids. */
  public synchronized List<NetworkId> broken() {
    Stream<NetworkId> unready =
        standing.map(Standing::unready).orElse(Map.of()).entrySet().stream()
            .filter(network -> !network.getValue().equals(DataPlane.UNDER_WAY))
            .map(Map.Entry::getKey);
    return Stream.concat(unready, failed.at(System.nanoTime()).stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** A session begins, or a message was refused: the next table must be a whole one. */
  public synchronized void expectWhole() {
    hasWhole = false;
  }

  /**
   * Takes what the leader says.
   *
   * @return false if it is a change of a table that this node does not hold
   */
  public synchronized boolean told(ManagerMessage.Networks message, NodeId self) {
    hasWhole |= message.whole();
    if (hasWhole) {
      NetworkTable held =
          desired
              .told()
              .filter(site -> !message.whole())
              .map(Site::table)
              .orElse(NetworkTable.EMPTY);
      Site site =
          new Site(message.fence().swarm(), self, held.changed(message.put(), message.removed()));
      want(desired.with().told(Optional.of(site)).index(message.fence().index()).build());
    }
    return hasWhole;
  }

  /**
   * Blocks until the containers that the engine has now, running or not, can resolve their names,
   * at most so long.
   *
   * @return false if that took too long
   */
  public boolean awaitContainers(Duration most) throws InterruptedException {
    AtomicLong due = new AtomicLong(Long.MAX_VALUE);
    refresh(
        () -> {
          synchronized (this) {
            hint();
            due.set(desired.hints());
          }
        });
    synchronized (this) {
      until(() -> hintsTaken >= due.get(), most);
      return hintsTaken >= due.get();
    }
  }

  /** See {@link DataPlane#expect}. */
  void expect(String container, long pid) {
    plane.ifPresent(own -> own.expect(container, pid));
  }

  /** The start that was expected is over, whatever came of it. */
  void started(String container) {
    refresh(
        () -> {
          plane.ifPresent(own -> own.started(container));
          hint();
        });
  }

  private void refresh(Runnable done) {
    plane.ifPresentOrElse(own -> own.refresh(done), done);
  }

  void servedBy(DataPlane serving) {
    plane = Optional.of(serving);
  }

  synchronized void taken(Desired done) {
    hintsTaken = done.hints();
    notifyAll();
  }

  synchronized void hint() {
    want(desired.withHints(desired.hints() + 1));
  }

  synchronized void found(Reach reach, List<String> closed) {
    want(desired.with().reach(reach).closed(closed).build());
  }

  /** For how long the node has had no session. */
  synchronized Duration apart() {
    return inSession ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - apartSinceNanos);
  }

  /** The leader's table; until one comes, the one that the node has kept. */
  synchronized Optional<Site> known() {
    return desired.told().or(() -> kept).filter(site -> !desired.ends(site.self()));
  }

  /** The rows of {@link #known}; none if there is no table. */
  public NetworkTable heldTable() {
    return known().map(Site::table).orElse(NetworkTable.EMPTY);
  }

  /** The leader's table, if one has come to this process for this membership. */
  synchronized Optional<Site> told() {
    return desired.told().filter(site -> !desired.ends(site.self()));
  }

  /** The claims reach the leader at once, however long the keeper takes. */
  void lease(Set<NetworkId> awaited, Optional<LeaseClaims> claims) {
    boolean news;
    synchronized (this) {
      news = !leases.equals(claims);
      leases = claims;
      want(desired.withAwaited(awaited));
    }
    if (news) {
      reported.run();
    }
  }

  /** Blocks until a container can join the network, at most so long; why it cannot. */
  synchronized Optional<String> awaitBridge(NetworkId network, Duration most)
      throws InterruptedException {
    BooleanSupplier ready =
        () ->
            inEffect().stream()
                .flatMap(site -> site.busy().stream())
                .anyMatch(row -> row.id().equals(network));
    until(() -> ready.getAsBoolean() || standing.flatMap(Standing::lack).isPresent(), most);
    return ready.getAsBoolean() ? Optional.empty() : Optional.of(obstacle(network));
  }

  /** Blocks until every node with a session routes to this leased address, at most so long. */
  synchronized void awaitRoutes(NetworkId network, String ip, Duration most)
      throws InterruptedException {
    until(
        () ->
            !inSession
                || told().stream()
                    .flatMap(
                        site ->
                            site.table().members().stream()
                                .filter(one -> one.node().equals(site.self())))
                    .filter(one -> one.isLease() && one.addressOn(network).equals(Optional.of(ip)))
                    .allMatch(lease -> lease.duty() == Duty.DRAINED),
        most);
  }

  /** The table that a restart would begin with. */
  synchronized Optional<Site> kept() {
    return kept;
  }

  synchronized void keep(Optional<Site> written) {
    kept = written;
  }

  synchronized Optional<Site> inEffect() {
    return standing.flatMap(Standing::site);
  }

  /** Blocks until something else is wanted than {@code known}, at most so long. */
  synchronized Desired next(Optional<Desired> known, Duration most) throws InterruptedException {
    until(() -> !known.equals(Optional.of(desired)), most);
    return desired;
  }

  void stand(Standing now) {
    boolean news;
    synchronized (this) {
      news = !standing.flatMap(Standing::report).equals(now.report());
      standing = Optional.of(now);
      now.site().filter(any -> now.fault().or(now::lack).isEmpty()).ifPresent(failed::inEffect);
      notifyAll();
    }
    if (news) {
      reported.run();
    }
  }

  /** Whether the host can carry networks; blocks until it was checked, at most so long. */
  synchronized boolean carries(Duration most) throws InterruptedException {
    until(() -> standing.isPresent(), most);
    return standing.filter(now -> now.lack().isEmpty()).isPresent();
  }

  /**
   * Blocks until the task can join these networks, given with their names, at most so long; why it
   * cannot.
   */
  synchronized Optional<String> awaitRoom(
      TaskId task, Map<NetworkId, String> networks, Duration most) throws InterruptedException {
    until(() -> missing(task, networks).isEmpty(), most);
    Optional<NetworkId> missing = missing(task, networks);
    missing
        .filter(network -> !obstacle(network).equals(DataPlane.UNDER_WAY))
        .ifPresent(network -> failed.failed(network, System.nanoTime()));
    return missing.map(
        network -> NodeFaults.waitingFor(networks.getOrDefault(network, "")) + obstacle(network));
  }

  /**
   * Takes a task out of this node's balancers, and blocks until all nodes have done so, at most so
   * long. Without a session nobody would say so.
   *
   * @return whether it may have been given connections until now
   */
  synchronized boolean drain(TaskId task, Duration most) throws InterruptedException {
    if (desired.ended().contains(task.value())
        || duty(desired.told().or(this::inEffect), task).orElse(Duty.COMING) == Duty.COMING) {
      return false;
    }
    Set<String> stopping = new HashSet<>(desired.stopping());
    stopping.add(task.value());
    want(desired.withStopping(stopping));
    // In effect, too: local mode takes a task's names away only when it is drained.
    until(
        () ->
            !inSession
                || Stream.of(desired.told(), inEffect())
                    .allMatch(site -> duty(site, task).orElse(Duty.DRAINED) == Duty.DRAINED),
        most);
    return true;
  }

  private Optional<NetworkId> missing(TaskId task, Map<NetworkId, String> networks) {
    Set<NetworkId> there =
        inEffect().stream()
            .flatMap(site -> site.table().networks().stream())
            .map(NetworkRow::id)
            .collect(Collectors.toSet());
    boolean known = duty(inEffect(), task).isPresent();
    return networks.keySet().stream()
        .filter(network -> !known || !there.contains(network))
        .findFirst();
  }

  private String obstacle(NetworkId network) {
    return standing
        .flatMap(
            now ->
                now.lack().or(now::fault).or(() -> Optional.ofNullable(now.unready().get(network))))
        .orElse(DataPlane.UNDER_WAY);
  }

  private static Optional<Duty> duty(Optional<Site> site, TaskId task) {
    return site.flatMap(
            one ->
                one.table().members().stream()
                    .filter(member -> member.id().equals(task.value()))
                    .findFirst())
        .map(MemberRow::duty);
  }

  private void want(Desired next) {
    if (!next.equals(desired)) {
      desired = next;
      notifyAll();
    }
  }

  private void until(BooleanSupplier done, Duration most) throws InterruptedException {
    long end = System.nanoTime() + most.toNanos();
    for (long left = most.toNanos();
        left > 0 && !done.getAsBoolean();
        left = end - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }
}
