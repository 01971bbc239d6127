package dev.waggle.protocol.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A node that takes part in overlay networks.
 *
 * @param number 1 to 65,534, fixed while the node exists
 * @param address the data path address; nodes with the same address share a machine
 * @param ingressAddress empty while there is no ingress network, or no room in it
 * @param tunnelKey its public WireGuard key in base64
 * @param probe host and port where its kernel answers a TCP connect
 * @param reachable false while its machine does not answer the managers
 * @param otherAddresses further addresses of its host
 * @param suspect whether the state of its tasks is unknown, or it lags behind the table
 * @param broken networks that do not work on it
 */
@RecordBuilder
public record NodeRow(
    NodeId id,
    String hostname,
    int number,
    String address,
    Optional<String> ingressAddress,
    Optional<String> tunnelKey,
    Optional<String> probe,
    boolean reachable,
    List<String> otherAddresses,
    boolean suspect,
    List<NetworkId> broken)
    implements NodeRowBuilder.With {
  public NodeRow {
    otherAddresses = Copies.of(otherAddresses);
    broken = Copies.of(broken);
  }
}
