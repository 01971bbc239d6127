package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import java.util.Map;

/** The leader's reply to a follower: the live node statuses that differ from the stored ones. */
public record LiveStatusAnswer(Map<NodeId, LiveStatus> nodes) {}
