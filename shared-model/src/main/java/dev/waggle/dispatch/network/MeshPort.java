package dev.waggle.dispatch.network;

import dev.waggle.model.spec.network.PortProtocol;

/**
 * A port that every node answers on.
 *
 * @param target the port in the task
 */
public record MeshPort(PortProtocol protocol, int published, int target) {}
