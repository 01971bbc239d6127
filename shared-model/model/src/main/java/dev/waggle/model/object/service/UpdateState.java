package dev.waggle.model.object.service;

import java.util.Arrays;
import java.util.Optional;

/** State of a rolling update. */
public enum UpdateState {
  UPDATING("updating"),
  PAUSED("paused"),
  COMPLETED("completed"),
  ROLLBACK_STARTED("rollback_started"),
  ROLLBACK_PAUSED("rollback_paused"),
  ROLLBACK_COMPLETED("rollback_completed");

  private final String apiName;

  UpdateState(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<UpdateState> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
