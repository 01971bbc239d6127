package dev.waggle.dispatch.network;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.net.LeaseClaims;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * What a node says of networks with each heartbeat. An agent that sends one can read the table.
 *
 * @param form empty if it cannot carry networks
 * @param lack why it cannot, and what to type; empty if it can
 * @param address of its data path
 * @param mtu of the link that has this address, in bytes
 * @param used subnets that its host has or routes for other ends than this swarm's networks
 * @param tunnelKey its public WireGuard key; empty if it cannot carry encrypted networks
 * @param guests containers on attachable networks that are no tasks
 * @param troubles what does not work now, each with what to do about it
 * @param applied index of the fence of the newest table that is in effect on its host; 0 for none
 * @param otherAddresses further addresses of its host; the first 16 count
 * @param stopping ids of tasks that it stops of its own accord: they leave the balancers, too
 * @param leases empty while it does not know its containers: its leases then stay as they are
 * @param shared those of {@code used} that an overlay network may overlap all the same
 */
@RecordBuilder
public record NetworkReport(
    Optional<NetworkForm> form,
    Optional<String> lack,
    String address,
    int mtu,
    List<String> used,
    Optional<String> tunnelKey,
    List<MemberRow> guests,
    List<String> troubles,
    long applied,
    List<String> otherAddresses,
    List<String> stopping,
    Optional<LeaseClaims> leases,
    List<String> shared)
    implements NetworkReportBuilder.With {
  public NetworkReport {
    used = Copies.of(used);
    shared = Copies.of(shared);
    otherAddresses = Copies.of(otherAddresses);
    stopping = Copies.of(stopping);
    guests = Copies.of(guests);
    troubles = Copies.of(troubles);
  }
}
