package dev.waggle.dispatch.network;

import dev.waggle.model.id.NodeId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * A node that carries networks.
 *
 * @param number 1 to 65,534, for the node's life
 * @param address of its data path; nodes with the same address share a machine
 * @param ingressAddress empty while there is no ingress network, or no room in it
 * @param tunnelKey its public WireGuard key in base64
 * @param probe host and port where its kernel answers a connect
 * @param reachable false while its machine does not answer the managers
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
    boolean reachable)
    implements NodeRowBuilder.With {}
