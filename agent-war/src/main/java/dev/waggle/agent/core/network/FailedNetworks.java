package dev.waggle.agent.core.network;

import dev.waggle.model.id.NetworkId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The networks that recently failed to become ready for a task. A network leaves the node's table
 * with its last task, and is not tried any more. If it were forgotten then, two broken nodes would
 * pass a task back and forth.
 */
public final class FailedNetworks {
  static final Duration RETENTION = Duration.ofMinutes(1);

  private final Map<NetworkId, Long> failedAtNanos = new HashMap<>();

  public void recordFailure(NetworkId network, long nowNanos) {
    failedAtNanos.put(network, nowNanos);
  }

  public void clearWorking(DesiredNetworks desired) {
    desired.activeNetworks().forEach(network -> failedAtNanos.remove(network.id()));
  }

  public List<NetworkId> recentFailures(long nowNanos) {
    failedAtNanos.values().removeIf(nanos -> nowNanos - nanos > RETENTION.toNanos());
    return List.copyOf(failedAtNanos.keySet());
  }
}
