package dev.waggle.agent.app.network;

import dev.waggle.agent.app.network.NetworkCoordinator.Desired;
import dev.waggle.agent.core.lease.AddressUse;
import dev.waggle.agent.core.lease.AttachAnswer;
import dev.waggle.agent.core.lease.LeaseTracker;
import dev.waggle.agent.core.lease.StandaloneAddresses;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.IdleNetworks;
import dev.waggle.model.id.NetworkId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.network.Attach;
import dev.waggle.protocol.network.NetworkRow;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Obtains addresses for standalone containers. Its thread keeps the leases in the node's report in
 * sync with the addresses that those containers use. Thread-safe.
 */
public final class LeaseReconciler implements AutoCloseable {
  private static final Logger LOG = System.getLogger(LeaseReconciler.class.getName());
  private static final Duration POLL = Duration.ofSeconds(5);

  /** The poll interval while a container waits for an address. */
  private static final Duration FAST_POLL = Duration.ofMillis(250);

  private final NetworkCoordinator coordinator;
  private final StandaloneAddresses containers;
  private final Thread thread = Threads.daemon("waggle-leases", this::run);

  /** Guarded by itself. */
  private final LeaseTracker tracker = new LeaseTracker();

  /** Held while the engine is asked, so that no list replaces a newer one. */
  private final Object listLock = new Object();

  private long listedFromNanos = System.nanoTime();

  public LeaseReconciler(NetworkCoordinator coordinator, StandaloneAddresses containers) {
    this.coordinator = coordinator;
    this.containers = containers;
  }

  public void start() {
    thread.start();
  }

  @Override
  public void close() {
    Threads.end(FAST_POLL, thread);
  }

  /** Blocks until the attachment is granted or refused. After a grant, call {@link #complete}. */
  AttachAnswer admit(String ticket, Attach attach) throws InterruptedException {
    listContainers();
    synchronized (tracker) {
      tracker.open(ticket, attach, millis());
    }
    while (true) {
      Desired previous = coordinator.awaitChange(Optional.empty(), Duration.ZERO);
      Optional<DesiredNetworks> wanted = coordinator.latestNetworks();
      boolean hasLeader =
          previous.fromLeader().isPresent() && coordinator.timeWithoutSession().isZero();
      synchronized (tracker) {
        AttachAnswer admission = tracker.decide(ticket, wanted, hasLeader, millis());
        publish();
        if (!(admission instanceof AttachAnswer.Waiting)) {
          return admission;
        }
      }
      coordinator.awaitChange(Optional.of(previous), FAST_POLL);
    }
  }

  void complete(String ticket) {
    synchronized (tracker) {
      tracker.complete(ticket);
    }
  }

  boolean hasBridge(NetworkId network) {
    synchronized (tracker) {
      return tracker.hasBridge(network);
    }
  }

  /** False before the start, and after an error that has ended its thread. */
  public boolean isAlive() {
    return thread.isAlive();
  }

  private void run() {
    List<Object> lastInputs = List.of();
    List<NetworkRow> previous = List.of();
    long listedMillis = millis();
    long fastPollUntilMillis = listedMillis;
    try {
      Desired desired = coordinator.awaitChange(Optional.empty(), Duration.ZERO);
      while (!Thread.currentThread().isInterrupted()) {
        List<NetworkRow> rows =
            coordinator.latestNetworks().map(LeaseTracker::networksOf).orElse(List.of());
        List<Object> inputs =
            List.of(
                rows,
                coordinator
                    .appliedNetworks()
                    .map(DesiredNetworks::activeNetworks)
                    .orElse(List.of()));
        if (!rows.equals(previous) && rows.stream().anyMatch(LeaseReconciler::lacksAddresses)) {
          fastPollUntilMillis = millis() + POLL.toMillis();
        }
        previous = rows;
        boolean pollFast = millis() < fastPollUntilMillis;
        Duration period = pollFast ? FAST_POLL : POLL;
        if (!inputs.equals(lastInputs)
            || (millis() - listedMillis >= period.toMillis() && isInUse())) {
          lastInputs = listContainers() ? inputs : List.of();
          listedMillis = millis();
        }
        publish();
        // Without an attachable network there is nothing to do until the table changes.
        Duration pause =
            rows.isEmpty() && desired.fromLeader().isPresent() ? POLL : Duration.ofSeconds(1);
        desired = coordinator.awaitChange(Optional.of(desired), pollFast ? FAST_POLL : pause);
      }
    } catch (InterruptedException _) {
      LOG.log(Level.DEBUG, "the thread of leases stops");
    }
  }

  private static boolean lacksAddresses(NetworkRow row) {
    return row.leasing()
        .filter(one -> !one.refused().isEmpty() || !one.recalled().isEmpty())
        .isPresent();
  }

  private boolean isInUse() {
    synchronized (tracker) {
      return !tracker.isEmpty();
    }
  }

  /** Lists the standalone containers; false on failure. Concurrent callers share one request. */
  private boolean listContainers() {
    long calledNanos = System.nanoTime();
    synchronized (listLock) {
      if (listedFromNanos - calledNanos > 0) {
        return true;
      }
      long startNanos = System.nanoTime();
      Set<String> finishedTickets;
      synchronized (tracker) {
        finishedTickets = tracker.finishedTickets(millis());
      }
      try {
        List<NetworkRow> rows =
            coordinator.latestNetworks().map(LeaseTracker::networksOf).orElse(List.of());
        Map<NetworkId, AddressUse> found = rows.isEmpty() ? Map.of() : containers.on(rows);
        synchronized (tracker) {
          tracker.onListed(found, finishedTickets);
        }
        listedFromNanos = startNanos;
        return true;
      } catch (RuntimeException e) {
        LOG.log(Level.DEBUG, "cannot list standalone containers; will retry: {0}", e.toString());
        return false;
      }
    }
  }

  private void publish() {
    synchronized (tracker) {
      Set<NetworkId> awaited = tracker.awaitedNetworks();
      coordinator.setLeaseClaims(
          awaited,
          coordinator
              .fromLeader()
              .flatMap(wanted ->
                  tracker.claims(
                      IdleNetworks.marked(wanted, awaited), coordinator.savedNetworks())));
    }
  }

  private static long millis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
