package dev.waggle.model.object.node;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/** A node's liveness, as the managers see it. */
public enum NodeState implements ApiNamed {
  UNKNOWN,
  DOWN,
  READY,
  DISCONNECTED;

  public static Optional<NodeState> fromApi(String word) {
    return ApiNamed.find(values(), word);
  }
}
