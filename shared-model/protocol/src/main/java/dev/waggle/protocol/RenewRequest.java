package dev.waggle.protocol;

import java.util.Optional;

/**
 * {@code POST /waggle/v1/renew}: a node, identified by its TLS certificate, requests a new
 * certificate for its current role.
 *
 * @param certificateRequest PEM text
 * @param raftAddr host and port of the node's Raft port, used if it is a manager
 * @param held the node's current certificate as PEM text, because it may have missed earlier
 *     responses. Over the network the leader takes the one of the TLS connection instead
 */
public record RenewRequest(
    String certificateRequest, Optional<String> raftAddr, Optional<String> held) {}
