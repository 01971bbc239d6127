package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import java.util.Map;

/** How the leader shows nodes where that differs from what is written, for other managers. */
public record ShownAnswer(Map<NodeId, ShownStatus> nodes) {}
