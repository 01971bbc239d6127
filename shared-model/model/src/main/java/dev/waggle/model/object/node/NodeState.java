package dev.waggle.model.object.node;

import java.util.Arrays;
import java.util.Optional;

/** A node's liveness, as the managers see it. */
public enum NodeState {
  UNKNOWN("unknown"),
  DOWN("down"),
  READY("ready"),
  DISCONNECTED("disconnected");

  private final String apiName;

  NodeState(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<NodeState> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
