package dev.waggle.agent.app.network;

import dev.waggle.agent.adapter.store.NetworkFile;
import dev.waggle.agent.app.network.NetworkCoordinator.AppliedState;
import dev.waggle.agent.app.network.NetworkCoordinator.Desired;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.core.network.IdleNetworks;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.core.network.Site;
import dev.waggle.agent.core.network.TableCorrections;
import dev.waggle.model.id.NetworkId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkForm;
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
public final class NetworkKeeper implements AutoCloseable {
  private static final Logger LOG = System.getLogger(NetworkKeeper.class.getName());
  private static final Duration REPAIR = Duration.ofSeconds(5);
  private static final Duration AGAIN = Duration.ofSeconds(1);
  private static final Duration SOON = Duration.ofMillis(200);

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

  private Optional<Site> held = Optional.empty();
  private Optional<Site> former = Optional.empty();
  private Optional<Site> written = Optional.empty();
  private Optional<Site> applied = Optional.empty();
  private DataPlane.Result result = DataPlane.Result.NOTHING;
  private Map<NetworkId, String> unready = Map.of();
  private Optional<String> fault = Optional.empty();
  private Optional<String> leftovers = Optional.empty();
  private List<String> logged = List.of();
  private long appliedIndex;
  private long appliedHints;
  private long repairAtNanos = begunNanos;
  private long writeAtNanos = begunNanos;

  public NetworkKeeper(
      NetworkCoordinator coordinator,
      DataPlane plane,
      NetworkFile file,
      Supplier<HostAddresses> survey) {
    this.coordinator = coordinator;
    this.plane = plane;
    this.file = file;
    this.key = new TunnelKey(plane, file);
    this.host = new HostStatus(plane, survey, key);
    this.peers = new PeerWatch(coordinator);
  }

  public void start() {
    plane.watch(coordinator::hint);
    coordinator.servedBy(plane);
    thread.start();
    if (plane.form() == NetworkForm.MESH) {
      peers.start();
    }
  }

  /** Lets the running change finish. Whatever works without the agent stays in place. */
  @Override
  public void close() {
    closed = true;
    peers.close();
    coordinator.hint();
    try {
      thread.join(REPAIR.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Threads.end(AGAIN, thread);
  }

  /** False before the start, and after an error that has ended its thread. */
  public boolean isAlive() {
    return thread.isAlive();
  }

  private void run() {
    written = file.read();
    held = written;
    coordinator.keep(written);
    try {
      Desired desired = coordinator.next(Optional.empty(), Duration.ZERO);
      while (!closed) {
        turn(desired);
        coordinator.taken(desired);
        desired = coordinator.next(Optional.of(desired), pause());
      }
      write();
      written.ifPresent(file::compact);
    } catch (InterruptedException e) {
      LOG.log(Level.DEBUG, "the network thread stops");
    } finally {
      plane.close();
    }
  }

  private Duration pause() {
    if (fault.isEmpty() && (result.namesPending() || unready.containsValue(DataPlane.UNDER_WAY))) {
      return SOON;
    }
    boolean behind = fault.isPresent() || !held.equals(written) || awaitsFirstApply();
    return behind ? AGAIN : Duration.ofNanos(repairAtNanos - System.nanoTime());
  }

  /** False on a host that lacks root or a package, so that it is not inspected every second. */
  private boolean awaitsFirstApply() {
    return held.isPresent() && applied.isEmpty() && (host.supportsNetworks() || fault.isPresent());
  }

  private void turn(Desired desired) {
    long now = System.nanoTime();
    boolean repair = now - repairAtNanos >= 0;
    try {
      boolean changed = follow(desired);
      if (repair || changed || awaitsFirstApply()) {
        inspect();
      }
      boolean trusted =
          desired.fromLeader().isPresent() || now - begunNanos >= LEADER_WAIT.toNanos();
      if (held.isPresent() && trusted && host.lack(desired.self()).isEmpty()) {
        apply(held.get(), desired, repair);
      } else if (held.isEmpty() && repair) {
        former.ifPresent(this::clear); // a standalone container may have kept a bridge in use
      }
      if (repair || changed) {
        findLeftovers(desired);
      }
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
      long rest = Math.min(PAUSE_FACTOR * (System.nanoTime() - now), 3 * REPAIR.toNanos());
      repairAtNanos = System.nanoTime() + Math.max(REPAIR.toNanos(), rest);
    }
    Optional<Site> inEffect =
        applied.map(site -> site.with(TableCorrections.without(site.table(), unready.keySet())));
    List<String> troubles = troubles(desired);
    Optional<NetworkReport> report = desired.self().map(self -> report(self, desired, troubles));
    coordinator.setApplied(
        new AppliedState(host.lack(desired.self()), inEffect, unready, fault, report));
    if (now - writeAtNanos >= 0) {
      write();
    }
  }

  /**
   * Removes a former swarm's networks once its tasks are gone, or the node has joined again.
   *
   * @return whether a membership has ended or begun
   */
  private boolean follow(Desired desired) {
    Optional<Site> over = held.filter(site -> desired.ends(site.self()));
    if (over.isPresent()) {
      inspect();
      clear(over.get());
    }
    boolean begins = key.follow(desired, held);
    if (over.isPresent()) {
      file.forgetTable(); // after the key, because the table identifies the key's owner
      former = over;
      held = Optional.empty();
      written = Optional.empty();
      applied = Optional.empty();
      appliedIndex = 0;
      result = DataPlane.Result.NOTHING;
      unready = Map.of();
    }
    held = desired.fromLeader().filter(site -> !desired.ends(site.self())).or(() -> held);
    return begins || over.isPresent();
  }

  /** Skipped while a member has no table, since it cannot tell its own rules from leftovers. */
  private void findLeftovers(Desired desired) {
    leftovers =
        host.supportsNetworks() && (held.isPresent() || desired.left())
            ? plane.leftovers(held.map(Site::swarm))
            : Optional.empty();
  }

  private void clear(Site site) {
    if (host.supportsNetworks()) {
      plane.apply(site.with(NetworkTable.EMPTY), true);
    }
  }

  private void inspect() {
    host.inspect(Stream.concat(held.stream(), applied.stream()).toList());
  }

  private void apply(Site fromLeader, Desired desired, boolean repair) {
    NetworkTable needed = TableCorrections.needed(fromLeader.table());
    Map<NetworkId, String> missing = new HashMap<>(host.clashes(needed.networks()));
    Set<String> gone = TableCorrections.gone(needed, desired.ended(), desired.stopping());
    Site site =
        fromLeader.with(
            TableCorrections.withBestMembers(
                fromLeader.with(TableCorrections.without(needed, missing.keySet())),
                gone,
                desired.blind(),
                desired.reach()));
    if (plane.form() == NetworkForm.MESH) {
      site = IdleNetworks.marked(site, desired.awaited());
    }
    if (repair
        || fault.isPresent()
        || !result.unready().isEmpty()
        || result.namesPending()
        || desired.hints() != appliedHints
        || !applied.equals(Optional.of(site))) {
      result = plane.apply(site, repair || applied.isEmpty());
    }
    missing.putAll(result.unready());
    unready = missing;
    applied = Optional.of(site);
    if (!result.namesPending()) {
      appliedIndex = desired.index(); // confirming the index lets drained tasks stop
    }
    appliedHints = desired.hints();
  }

  private NetworkReport report(
      NetworkCoordinator.Self self, Desired desired, List<String> troubles) {
    // After a restart, keep reporting the known standalone containers, or DNS would drop them.
    List<MemberRow> standalone =
        applied.isPresent()
            ? result.standalone()
            : held.map(Site::standaloneContainers).orElse(List.of());
    return host.report(self)
        .guests(standalone)
        .stopping(desired.stopping().stream().sorted().toList())
        .troubles(troubles)
        .applied(appliedIndex)
        .build();
  }

  /** Collects the current warnings, and logs the new ones. */
  private List<String> troubles(Desired desired) {
    List<String> troubles = new ArrayList<>(fault.stream().toList());
    for (NetworkRow network : held.map(site -> site.table().networks()).orElse(List.of())) {
      Optional.ofNullable(unready.get(network.id()))
          .filter(why -> !why.equals(DataPlane.UNDER_WAY))
          .ifPresent(why -> troubles.add("network " + network.name() + ": " + why));
    }
    troubles.addAll(result.troubles());
    troubles.addAll(desired.closed());
    leftovers.ifPresent(troubles::add);
    troubles.stream()
        .filter(trouble -> !logged.contains(trouble))
        .forEach(trouble -> LOG.log(Level.WARNING, "{0}", trouble));
    logged = troubles;
    return troubles;
  }

  private void write() {
    if (!held.equals(written)) {
      written = held.filter(file::write);
      coordinator.keep(written);
      writeAtNanos = System.nanoTime() + AGAIN.toNanos();
    }
  }
}
