package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.Devices;
import java.util.Map;
import java.util.Optional;

/**
 * Whether the host's own firewall lets in the VXLAN that comes out of the tunnel. It is counted
 * before all firewalls and behind them; the {@link PeerChecks} of other machines see to it that
 * there is some. Confined to one thread.
 */
public final class TunnelIntake {
  static final String ARRIVED = "arrived";
  static final String PASSED = "passed";

  private Map<String, Long> before = Map.of();
  private boolean closed;

  /**
   * @param packets by the names of the counters, at a check
   */
  public void counted(Map<String, Long> packets) {
    if (packets.isEmpty()) {
      return; // a table of another family
    }
    if (grew(PASSED, packets)) {
      closed = false;
    } else if (grew(ARRIVED, packets)) {
      closed = true;
    }
    before = packets;
  }

  /** What the operator has to do. */
  public Optional<String> trouble(MeshPlan plan) {
    return plan.networks().stream()
        .filter(network -> closed && network.encrypted() && !plan.machines().others().isEmpty())
        .findFirst()
        .map(
            network ->
                "this machine's firewall blocks encrypted networks: allow %s/udp from the interfaces %s*"
                    .formatted(Wiring.port(network), Devices.TUNNELS));
  }

  private boolean grew(String counter, Map<String, Long> packets) {
    return packets.getOrDefault(counter, 0L) > before.getOrDefault(counter, Long.MAX_VALUE);
  }
}
