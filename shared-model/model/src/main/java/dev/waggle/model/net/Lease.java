package dev.waggle.model.net;

import dev.waggle.model.id.NetworkId;

/**
 * An address that the leader has given to a node for its standalone containers.
 *
 * @param request id of the {@link LeaseClaims.Request} that it answers; empty text if the node had
 *     the address before it asked
 */
public record Lease(NetworkId network, String ip, String request) {}
