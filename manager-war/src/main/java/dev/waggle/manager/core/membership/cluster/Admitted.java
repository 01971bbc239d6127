package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.id.NodeId;
import java.util.Optional;

/** A node that was admitted. Only a manager has a raft id. */
public record Admitted(NodeId nodeId, Optional<String> raftId) {}
