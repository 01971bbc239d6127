package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.Devices;
import java.util.Map;
import java.util.Optional;

/**
 * Detects whether the host's firewall blocks the VXLAN traffic that comes out of the tunnel.
 * Packets are counted before and after all firewalls. The {@link PeerChecks} of other machines
 * ensure that there is traffic to count. Confined to one thread.
 */
public final class TunnelCheck {
  static final String ARRIVED = "arrived";
  static final String PASSED = "passed";

  private Map<String, Long> before = Map.of();
  private boolean blocked;

  /**
   * @param packets the current packet counts, by counter name
   */
  public void updateCounters(Map<String, Long> packets) {
    if (packets.isEmpty()) {
      return; // a table of another family
    }
    if (grew(PASSED, packets)) {
      blocked = false;
    } else if (grew(ARRIVED, packets)) {
      blocked = true;
    }
    before = packets;
  }

  /** Returns a warning for the operator if the traffic is blocked. */
  public Optional<String> trouble(MeshPlan plan) {
    return plan.networks().stream()
        .filter(network -> blocked && network.encrypted() && !plan.machines().others().isEmpty())
        .findFirst()
        .map(network ->
            "this machine's firewall blocks encrypted networks: allow %s/udp from the interfaces %s*"
                .formatted(MeshDevices.port(network), Devices.TUNNELS));
  }

  private boolean grew(String counter, Map<String, Long> packets) {
    return packets.getOrDefault(counter, 0L) > before.getOrDefault(counter, Long.MAX_VALUE);
  }
}
