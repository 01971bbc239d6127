package dev.waggle.protocol.network;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.net.LeaseClaims;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A node's network status, sent with each heartbeat. Only its senders get network tables.
 *
 * @param mode empty if the node cannot run overlay networks
 * @param whyNotReady why it cannot, and the command that fixes it; empty if it can
 * @param address the node's data path address
 * @param mtu the MTU of the link with that address, in bytes
 * @param used subnets that the host has or routes, other than this swarm's networks
 * @param tunnelKey the public WireGuard key; empty if the node cannot run encrypted networks
 * @param standaloneContainers the standalone containers on attachable networks
 * @param troubles current problems, each with a remedy
 * @param applied the fence index of the newest table in effect on the host; 0 for none
 * @param otherAddresses further addresses of the host; only the first 16 are used
 * @param stopping ids of tasks that the node itself is stopping; they leave the balancers, too
 * @param leases empty while the node does not know its containers; its leases then stay unchanged
 * @param shared the subnets of {@code used} that an overlay network may still overlap
 */
@RecordBuilder
public record NetworkReport(
    Optional<NetworkMode> mode,
    Optional<String> whyNotReady,
    String address,
    int mtu,
    List<String> used,
    Optional<String> tunnelKey,
    List<MemberRow> standaloneContainers,
    List<String> troubles,
    long applied,
    List<String> otherAddresses,
    List<String> stopping,
    Optional<LeaseClaims> leases,
    List<String> shared)
    implements NetworkReportBuilder.With {
  /** How long a connected node may take to apply a table. Drains wait for it until then. */
  public static final Duration MAX_LAG = Duration.ofSeconds(15);

  public NetworkReport {
    used = Copies.of(used);
    shared = Copies.of(shared);
    otherAddresses = Copies.of(otherAddresses);
    stopping = Copies.of(stopping);
    standaloneContainers = Copies.of(standaloneContainers);
    troubles = Copies.of(troubles);
  }
}
