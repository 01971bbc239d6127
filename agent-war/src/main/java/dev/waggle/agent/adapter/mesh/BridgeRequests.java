package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.Bridges.Reconciled;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.agent.core.network.HostsEntry;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.TaskId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Calls {@link Bridges} on its own thread, so that a hung engine cannot stall load balancing. */
final class BridgeRequests {
  private static final Logger LOG = System.getLogger(BridgeRequests.class.getName());

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  private final Bridges bridges;
  private final AuditFile lastAudit;
  private final DnsClientCache clients;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(work -> Threads.daemon("waggle-bridges", work));

  /** The newest queued request of each swarm. */
  private final Map<ClusterId, DesiredNetworks> queued = new ConcurrentHashMap<>();

  private final AtomicBoolean devicesChanged = new AtomicBoolean();
  private volatile Optional<DesiredNetworks> lastRequest = Optional.empty();
  private volatile BridgeOutcome outcome =
      new BridgeOutcome(
          Set.of(), List.of(), Reconciled.NOTHING, List.of(), Audit.CLEAN, Optional.empty());
  private volatile Runnable onChange = () -> {};
  private final EngineRestart restart = new EngineRestart(() -> onChange.run());

  /** Accessed only on {@link #thread}. */
  private boolean auditFailed;

  /**
   * The runtime's latest result.
   *
   * @param covered the networks that the result covers
   * @param idle the networks that the request marked as idle
   * @param fault the error, if a later request has failed
   */
  record BridgeOutcome(
      Set<NetworkId> covered,
      List<NetworkId> idle,
      Reconciled reconciled,
      List<MemberRow> standalone,
      Audit audit,
      Optional<String> fault) {}

  BridgeRequests(Bridges bridges, Path directory) {
    this.bridges = bridges;
    this.lastAudit = new AuditFile(directory);
    this.clients = new DnsClientCache(directory);
  }

  /** Sets the listener that is called when the result changes or the firewall needs a check. */
  void watch(Runnable listener) {
    onChange = listener;
    bridges.watch(this::resubmit);
    bridges.whenWatchBreaks(restart::onStreamBroken);
  }

  /** Queues a request and returns the last result. Blocks only if no {@link Audit} is saved yet. */
  BridgeOutcome request(DesiredNetworks desired, boolean repair) {
    boolean neverAudited = lastRequest.isEmpty() && !lastAudit.exists();
    if (lastRequest.isEmpty()) {
      clients.load();
      outcome =
          new BridgeOutcome(
              Set.of(),
              List.of(),
              Reconciled.NOTHING,
              List.of(),
              lastAudit.read(),
              Optional.empty());
    }
    boolean unchanged =
        lastRequest
            .filter(before ->
                before.swarm().equals(desired.swarm())
                    && before.idle().equals(desired.idle())
                    && before.table().localNetworks().equals(desired.table().localNetworks())
                    && before.table().networks().equals(desired.table().networks()))
            .isPresent();
    lastRequest = Optional.of(desired);
    if (repair || !unchanged || !outcome.reconciled().unready().isEmpty()) {
      resubmit();
    }
    if (neverAudited) {
      awaitIdle(); // the rules need the audit's host ports, or they would block docker-proxy
    }
    return outcome;
  }

  /** Blocks until the runtime has dealt with all queued requests, for a few seconds at most. */
  void awaitIdle() {
    try {
      thread.submit(() -> {}).get(IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "the engine has not answered in time", e);
    }
  }

  void overrideNames(Map<TaskId, List<HostsEntry>> overrides) {
    bridges.overrideNames(overrides);
  }

  Optional<DnsClients> dnsClients() {
    return clients.last();
  }

  /** Repeats the last request, and runs {@code done} when it has succeeded or failed. */
  synchronized void refresh(Runnable done) {
    resubmit();
    if (!thread.isShutdown()) {
      thread.execute(done);
    }
  }

  /** Whether a bridge was added or removed since the last call. A new one is not wired up yet. */
  boolean takeBridgeChange() {
    return devicesChanged.getAndSet(false);
  }

  /** Whether the engine may flush its iptables chains soon. If so, the listener is called again. */
  boolean mayBeRestarting() {
    return restart.poll();
  }

  /** Drops the last request, because another node of this machine now manages the bridges. */
  void forget() {
    lastRequest = Optional.empty();
  }

  synchronized void close() {
    thread.shutdownNow();
    restart.close();
    bridges.close();
  }

  private synchronized void resubmit() {
    DesiredNetworks desired = lastRequest.orElse(null);
    if (desired != null && !thread.isShutdown() && queued.put(desired.swarm(), desired) == null) {
      thread.execute(() ->
          Optional.ofNullable(queued.remove(desired.swarm()))
              .ifPresent(newest -> bridges.withCachedLists(() -> execute(newest))));
    }
  }

  private void execute(DesiredNetworks desired) {
    BridgeOutcome before = outcome;
    Set<String> devices = HostScanner.devices(Devices.BRIDGES);
    boolean clientsChanged = false;
    try {
      long breaks = restart.breaks();
      Reconciled reconciled = bridges.reconcile(desired);
      restart.onResponse(breaks);
      clientsChanged = clients.refresh(bridges, reconciled);
      Set<NetworkId> covered =
          desired.table().networks().stream()
              .map(NetworkRow::id)
              .filter(id -> !desired.idle().contains(id) || reconciled.names().containsValue(id))
              .collect(Collectors.toSet());
      outcome =
          new BridgeOutcome(
              covered,
              desired.idle(),
              reconciled,
              bridges.standaloneContainers(desired),
              audit(desired, reconciled, before.audit()),
              Optional.empty());
    } catch (RuntimeException e) {
      outcome =
          new BridgeOutcome(
              before.covered(),
              before.idle(),
              before.reconciled(),
              before.standalone(),
              before.audit(),
              Optional.of(String.valueOf(e.getMessage())));
    }
    // A bridge that was recreated has its old name.
    boolean bridgesChanged =
        !devices.equals(HostScanner.devices(Devices.BRIDGES))
            || !outcome.reconciled().ids().equals(before.reconciled().ids());
    devicesChanged.compareAndSet(false, bridgesChanged);
    if (bridgesChanged || clientsChanged || !outcome.equals(before)) {
      onChange.run();
    }
  }

  /** Returns the previous audit if this one fails. The bridges remain usable. */
  private Audit audit(DesiredNetworks desired, Reconciled reconciled, Audit last) {
    Audit audit = last;
    try {
      audit = bridges.audit(desired, reconciled);
      lastAudit.write(audit);
      auditFailed = false;
    } catch (RuntimeException e) {
      LOG.log(
          auditFailed ? Level.DEBUG : Level.WARNING,
          "cannot check the addresses of running tasks; will retry: {0}",
          String.valueOf(e.getMessage()));
      auditFailed = true;
    }
    return audit;
  }
}
