package dev.waggle.dispatch.network;

import dev.waggle.model.spec.PortProtocol;

/**
 * A port that every node answers on.
 *
 * @param target the port in the task
 */
public record MeshPort(PortProtocol protocol, int published, int target) {}
