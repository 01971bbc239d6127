package dev.waggle.protocol.network;

import dev.waggle.model.spec.network.PortProtocol;

/** A routing mesh port, published on every node. {@code target} is the port in the task. */
public record MeshPort(PortProtocol protocol, int published, int target) {}
