package dev.waggle.agent.app.network;

import dev.waggle.agent.adapter.store.NetworkFile;
import dev.waggle.agent.app.network.NetworkCoordinator.AppliedState;
import dev.waggle.agent.app.network.NetworkCoordinator.Desired;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.core.network.IdleNetworks;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.core.network.TableCorrections;
import dev.waggle.model.id.NetworkId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The one thread that puts the network table into effect: with each change, and every five seconds
 * to repair changes by other programs. Without a table it leaves the host as it is.
 */
public final class NetworkReconciler implements AutoCloseable {
  private static final Logger LOG = System.getLogger(NetworkReconciler.class.getName());
  private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration SHORT_DELAY = Duration.ofMillis(200);

  /** How long to wait for a leader's table before applying the saved one, which may be stale. */
  private static final Duration LEADER_WAIT = Duration.ofSeconds(3);

  /** The pause after a repair, as a multiple of its duration. Large swarms repair slowly. */
  private static final int PAUSE_FACTOR = 20;

  private final NetworkCoordinator coordinator;
  private final DataPlane plane;
  private final NetworkFile file;
  private final TunnelKey key;
  private final HostStatus host;
  private final PeerWatch peers;
  private final Thread thread = Threads.daemon("waggle-network", this::run);
  private final long begunNanos = System.nanoTime();
  private volatile boolean closed;

  private Optional<DesiredNetworks> latestNetworks = Optional.empty();
  private Optional<DesiredNetworks> formerNetworks = Optional.empty();
  private Optional<DesiredNetworks> savedNetworks = Optional.empty();
  private Optional<DesiredNetworks> appliedNetworks = Optional.empty();
  private DataPlane.Result result = DataPlane.Result.NOTHING;
  private Map<NetworkId, String> unready = Map.of();
  private Optional<String> fault = Optional.empty();
  private Optional<String> leftovers = Optional.empty();
  private boolean canTellLeftovers;
  private List<String> logged = List.of();
  private long appliedIndex;
  private long appliedHints;
  private long repairAtNanos = begunNanos;
  private long writeAtNanos = begunNanos;

  public NetworkReconciler(
      NetworkCoordinator coordinator,
      DataPlane plane,
      NetworkFile file,
      Supplier<HostAddresses> hostScanner) {
    this.coordinator = coordinator;
    this.plane = plane;
    this.file = file;
    this.key = new TunnelKey(plane, file);
    this.host = new HostStatus(plane, hostScanner, key);
    this.peers = new PeerWatch(coordinator);
  }

  public void start() {
    plane.watch(coordinator::hintHostChanged);
    coordinator.setPlane(plane);
    thread.start();
    if (plane.mode() == NetworkMode.MESH) {
      peers.start();
    }
  }

  /** Lets the running change finish. Whatever works without the agent stays in place. */
  @Override
  public void close() {
    closed = true;
    peers.close();
    coordinator.hintHostChanged();
    Threads.join(REPAIR_INTERVAL, thread);
    Threads.end(RETRY_DELAY, thread);
  }

  /** False before the start, and after an error that has ended its thread. */
  public boolean isAlive() {
    return thread.isAlive();
  }

  private void run() {
    savedNetworks = file.read();
    latestNetworks = savedNetworks;
    coordinator.setSavedNetworks(savedNetworks);
    try {
      Desired desired = coordinator.awaitChange(Optional.empty(), Duration.ZERO);
      while (!closed) {
        reconcile(desired);
        coordinator.markHandled(desired);
        desired = coordinator.awaitChange(Optional.of(desired), nextDelay());
      }
      saveNetworks();
    } catch (InterruptedException _) {
      LOG.log(Level.DEBUG, "the network thread stops");
    } finally {
      plane.close();
    }
  }

  private Duration nextDelay() {
    if (fault.isEmpty()
        && (result.namesPending() || unready.containsValue(DataPlane.IN_PROGRESS))) {
      return SHORT_DELAY;
    }
    boolean mustRetry =
        fault.isPresent() || !latestNetworks.equals(savedNetworks) || awaitsFirstApply();
    return mustRetry ? RETRY_DELAY : Duration.ofNanos(repairAtNanos - System.nanoTime());
  }

  /** False on a host that lacks root or a package, so that it is not inspected every second. */
  private boolean awaitsFirstApply() {
    return latestNetworks.isPresent()
        && appliedNetworks.isEmpty()
        && (host.supportsNetworks() || fault.isPresent());
  }

  private void reconcile(Desired desired) {
    long now = System.nanoTime();
    boolean repair = now - repairAtNanos >= 0;
    try {
      boolean changed = updateMembership(desired);
      if (repair || changed || awaitsFirstApply()) {
        inspect();
      }
      boolean mayApply =
          desired.fromLeader().isPresent() || now - begunNanos >= LEADER_WAIT.toNanos();
      if (latestNetworks.isPresent() && mayApply && host.missingSupport(desired.self()).isEmpty()) {
        apply(latestNetworks.get(), desired, repair);
      } else if (latestNetworks.isEmpty() && repair) {
        formerNetworks.ifPresent(
            this::clear); // a standalone container may have kept a bridge in use
      }
      findLeftovers(desired, repair || changed);
      fault = Optional.empty();
    } catch (NetworkFailure e) {
      fault = Optional.of(e.text());
    } catch (RuntimeException | Error e) {
      LOG.log(
          fault.isEmpty() ? Level.ERROR : Level.DEBUG,
          "internal error on this node: retrying the network setup",
          e);
      fault = Optional.of("internal error on this node: " + e);
    }
    if (repair) {
      long restNanos =
          Math.min(PAUSE_FACTOR * (System.nanoTime() - now), 3 * REPAIR_INTERVAL.toNanos());
      repairAtNanos = System.nanoTime() + Math.max(REPAIR_INTERVAL.toNanos(), restNanos);
    }
    Optional<DesiredNetworks> inEffect =
        appliedNetworks.map(
            wanted -> wanted.with(TableCorrections.without(wanted.table(), unready.keySet())));
    List<String> troubles = troubles(desired);
    Optional<NetworkReport> report = desired.self().map(self -> report(self, desired, troubles));
    coordinator.setApplied(
        new AppliedState(
            host.missingSupport(desired.self()), inEffect, unready, fault, leftovers, report));
    if (now - writeAtNanos >= 0) {
      saveNetworks();
    }
  }

  /**
   * Removes a former swarm's networks once its tasks are gone, or the node has joined again.
   *
   * @return whether a membership has ended or begun
   */
  private boolean updateMembership(Desired desired) {
    Optional<DesiredNetworks> endedNetworks =
        latestNetworks.filter(wanted -> desired.hasLeft(wanted.self()));
    if (endedNetworks.isPresent()) {
      inspect();
      clear(endedNetworks.get());
    }
    boolean joined = key.updateOwner(desired, latestNetworks);
    if (endedNetworks.isPresent()) {
      file.deleteTable(); // after the key, because the table identifies the key's owner
      formerNetworks = endedNetworks;
      latestNetworks = Optional.empty();
      savedNetworks = Optional.empty();
      appliedNetworks = Optional.empty();
      appliedIndex = 0;
      result = DataPlane.Result.NOTHING;
      unready = Map.of();
    }
    latestNetworks =
        desired
            .fromLeader()
            .filter(wanted -> !desired.hasLeft(wanted.self()))
            .or(() -> latestNetworks);
    return joined || endedNetworks.isPresent();
  }

  /**
   * A node cannot tell its own rules from leftovers before it has a table, or knows that it is in
   * no swarm. It looks as soon as it can: a join may replace the rules before the next repair.
   */
  private void findLeftovers(Desired desired, boolean again) {
    boolean couldTell = canTellLeftovers;
    canTellLeftovers = host.supportsNetworks() && (latestNetworks.isPresent() || desired.left());
    if (!canTellLeftovers) {
      leftovers = Optional.empty();
    } else if (again || !couldTell) {
      leftovers = plane.leftovers(latestNetworks.map(DesiredNetworks::swarm));
    }
  }

  private void clear(DesiredNetworks wanted) {
    if (host.supportsNetworks()) {
      plane.apply(wanted.with(NetworkTable.EMPTY), true);
    }
  }

  private void inspect() {
    host.inspect(Stream.concat(latestNetworks.stream(), appliedNetworks.stream()).toList());
  }

  private void apply(DesiredNetworks fromLeader, Desired desired, boolean repair) {
    NetworkTable needed = TableCorrections.withoutIdleIngress(fromLeader.table());
    Map<NetworkId, String> missing = new HashMap<>(host.clashes(needed.networks()));
    Set<String> gone = TableCorrections.excludedTasks(needed, desired.ended(), desired.stopping());
    DesiredNetworks wanted =
        fromLeader.with(
            TableCorrections.withBestMembers(
                fromLeader.with(TableCorrections.without(needed, missing.keySet())),
                gone,
                desired.engineUnreachable(),
                desired.reach()));
    if (plane.mode() == NetworkMode.MESH) {
      wanted = IdleNetworks.marked(wanted, desired.awaited());
    }
    if (repair
        || fault.isPresent()
        || !result.unready().isEmpty()
        || result.namesPending()
        || desired.hints() != appliedHints
        || !appliedNetworks.equals(Optional.of(wanted))) {
      result = plane.apply(wanted, repair || appliedNetworks.isEmpty());
    }
    missing.putAll(result.unready());
    unready = missing;
    appliedNetworks = Optional.of(wanted);
    if (!result.namesPending()) {
      appliedIndex = desired.index(); // confirming the index lets drained tasks stop
    }
    appliedHints = desired.hints();
  }

  private NetworkReport report(
      NetworkCoordinator.Self self, Desired desired, List<String> troubles) {
    // After a restart, keep reporting the known standalone containers, or DNS would drop them.
    List<MemberRow> standalone =
        appliedNetworks.isPresent()
            ? result.standalone()
            : latestNetworks.map(DesiredNetworks::standaloneContainers).orElse(List.of());
    return host.report(self)
        .standaloneContainers(standalone)
        .stopping(desired.stopping().stream().sorted().toList())
        .troubles(troubles)
        .applied(appliedIndex)
        .build();
  }

  /** Collects the current warnings, and logs the new ones. */
  private List<String> troubles(Desired desired) {
    List<String> troubles = new ArrayList<>(fault.stream().toList());
    for (NetworkRow network :
        latestNetworks.map(wanted -> wanted.table().networks()).orElse(List.of())) {
      Optional.ofNullable(unready.get(network.id()))
          .filter(why -> !why.equals(DataPlane.IN_PROGRESS))
          .ifPresent(why -> troubles.add("network " + network.name() + ": " + why));
    }
    troubles.addAll(result.troubles());
    troubles.addAll(desired.pathWarnings());
    leftovers.ifPresent(troubles::add);
    troubles.stream()
        .filter(trouble -> !logged.contains(trouble))
        .forEach(trouble -> LOG.log(Level.WARNING, "{0}", trouble));
    logged = troubles;
    return troubles;
  }

  private void saveNetworks() {
    if (!latestNetworks.equals(savedNetworks)) {
      savedNetworks = latestNetworks.filter(file::write);
      coordinator.setSavedNetworks(savedNetworks);
      writeAtNanos = System.nanoTime() + RETRY_DELAY.toNanos();
    }
  }
}
