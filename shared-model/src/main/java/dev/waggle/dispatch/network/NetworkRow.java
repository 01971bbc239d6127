package dev.waggle.dispatch.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Map;

/**
 * An overlay network.
 *
 * @param port UDP port of the swarm's data path; encrypted networks use another inside the tunnel
 * @param mtu in bytes, as a container has it
 * @param slices of an attachable network: by node id, the subnet that its engine hands out
 */
@RecordBuilder
public record NetworkRow(
    NetworkId id,
    String name,
    int vni,
    int port,
    String subnet,
    String gateway,
    int mtu,
    boolean internal,
    boolean ingress,
    boolean encrypted,
    boolean attachable,
    Map<String, String> slices)
    implements NetworkRowBuilder.With {
  public NetworkRow {
    slices = Copies.of(slices);
  }
}
