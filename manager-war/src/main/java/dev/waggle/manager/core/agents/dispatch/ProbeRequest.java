package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;

/**
 * Asks the managers, this one first, for a bare TCP connect that sends nothing.
 *
 * @param address host and port that the node reported
 * @param sentAtMillis identifies the probe when its results come back
 * @param leaderOnly whether only the leader probes, without reading the node's status banner
 */
public record ProbeRequest(NodeId node, String address, long sentAtMillis, boolean leaderOnly) {}
