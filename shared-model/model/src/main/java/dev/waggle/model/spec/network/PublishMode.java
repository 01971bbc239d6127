package dev.waggle.model.spec.network;

import java.util.Arrays;
import java.util.Optional;

/** Where a port is published. */
public enum PublishMode {
  /** On every node. */
  INGRESS("ingress"),
  /** On the nodes of the service's tasks. */
  HOST("host");

  private final String apiName;

  PublishMode(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<PublishMode> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
