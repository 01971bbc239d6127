package dev.waggle.model.spec;

import java.util.Arrays;
import java.util.Optional;

/** A node's role in the swarm. */
public enum Role {
  WORKER("worker"),
  MANAGER("manager");

  private final String apiName;

  Role(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<Role> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
