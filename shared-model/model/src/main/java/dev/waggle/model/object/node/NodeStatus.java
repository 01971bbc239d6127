package dev.waggle.model.object.node;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/** A node's state, the reason for it, and the node's address without port. */
@RecordBuilder
public record NodeStatus(NodeState state, Optional<String> message, Optional<String> addr)
    implements NodeStatusBuilder.With {
  public static NodeStatus of(NodeState state) {
    return new NodeStatus(state, Optional.empty(), Optional.empty());
  }

  public NodeStatus withMessage(String message) {
    return withMessage(Optional.of(message));
  }

  public NodeStatus withAddr(String addr) {
    return withAddr(Optional.of(addr));
  }
}
