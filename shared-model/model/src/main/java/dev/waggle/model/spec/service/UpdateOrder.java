package dev.waggle.model.spec.service;

import java.util.Arrays;
import java.util.Optional;

/** Whether the old task stops before the new one starts. */
public enum UpdateOrder {
  STOP_FIRST("stop-first"),
  START_FIRST("start-first");

  private final String apiName;

  UpdateOrder(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<UpdateOrder> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
