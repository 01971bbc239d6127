package dev.waggle.model.spec;

import java.util.Arrays;
import java.util.Optional;

/** Whether a node accepts tasks. */
public enum Availability {
  ACTIVE("active"),
  /** The node gets no new tasks, and keeps its running ones. */
  PAUSE("pause"),
  /** The node gets no new tasks, and its running ones are shut down. */
  DRAIN("drain");

  private final String apiName;

  Availability(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<Availability> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
