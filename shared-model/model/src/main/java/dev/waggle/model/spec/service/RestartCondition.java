package dev.waggle.model.spec.service;

import java.util.Arrays;
import java.util.Optional;

/** When a finished task is restarted. */
public enum RestartCondition {
  ANY("any"),
  NONE("none"),
  ON_FAILURE("on-failure");

  private final String apiName;

  RestartCondition(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<RestartCondition> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
