package dev.waggle.agent.core.network;

import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;

/**
 * What is to be in effect on one node.
 *
 * @param table the leader's, with only the networks that something needs, and with no member
 *     serving that this node knows to be gone
 */
public record Site(ClusterId swarm, NodeId self, NetworkTable table) {}
