package dev.waggle.model.spec.service;

import java.util.Arrays;
import java.util.Optional;

/** What a rolling update does when too many tasks fail. */
public enum FailureAction {
  PAUSE("pause"),
  CONTINUE("continue"),
  ROLLBACK("rollback");

  private final String apiName;

  FailureAction(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<FailureAction> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
