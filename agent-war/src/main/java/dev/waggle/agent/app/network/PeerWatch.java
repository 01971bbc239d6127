package dev.waggle.agent.app.network;

import dev.waggle.agent.adapter.mesh.TcpProbes;
import dev.waggle.agent.core.mesh.PeerChecks;
import dev.waggle.agent.core.mesh.PeerChecks.Check;
import dev.waggle.agent.core.network.PeerProbes;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Probes other machines with {@link PeerChecks}: every 3 s, or every second without a leader. */
final class PeerWatch implements AutoCloseable {
  private static final Logger LOG = System.getLogger(PeerWatch.class.getName());
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final int ROUNDS_WITH_LEADER = 3;

  /** Longer than an election takes. */
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

  private final NetworkCoordinator coordinator;
  private final PeerChecks checks = new PeerChecks();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          work -> Threads.daemon("waggle-network-peers", work));
  private long round;

  PeerWatch(NetworkCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  void start() {
    thread.scheduleAtFixedRate(
        this::runProbes, ROUND.toMillis(), ROUND.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  private void runProbes() {
    boolean hasLeader = coordinator.timeWithoutSession().compareTo(LEADER_TIMEOUT) < 0;
    if (hasLeader && ++round % ROUNDS_WITH_LEADER != 0) {
      return;
    }
    try {
      List<Check> due =
          coordinator
              .appliedNetworks()
              .map(desired -> checks.due(desired, hasLeader))
              .orElse(List.of());
      if (due.isEmpty()) {
        coordinator.setProbeResults(PeerProbes.UNKNOWN, List.of());
      } else {
        checks.recordResults(due, TcpProbes.probe(due));
        coordinator.setProbeResults(checks.reach(), checks.troubles());
      }
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot probe other machines; will retry: {0}", e.toString());
    }
  }
}
