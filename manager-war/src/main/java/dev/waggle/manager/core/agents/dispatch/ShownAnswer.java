package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import java.util.Map;

/** The live node statuses that differ from the stored ones, as the leader sends to followers. */
public record ShownAnswer(Map<NodeId, ShownStatus> nodes) {}
