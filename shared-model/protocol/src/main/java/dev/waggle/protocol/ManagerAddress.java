package dev.waggle.protocol;

import dev.waggle.model.id.NodeId;

/** A manager, and the host and port of its cluster port. */
public record ManagerAddress(NodeId nodeId, String addr) {}
