package dev.waggle.model.object;

import java.util.Arrays;
import java.util.Optional;

/** What a session of the console may do. Each role includes those before it. */
public enum ConsoleRole {
  VIEWER("viewer"),
  OPERATOR("operator"),
  ADMINISTRATOR("administrator");

  private final String apiName;

  ConsoleRole(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public boolean includes(ConsoleRole other) {
    return compareTo(other) >= 0;
  }

  public static Optional<ConsoleRole> fromApi(String word) {
    return Arrays.stream(values()).filter(role -> role.apiName.equals(word)).findFirst();
  }
}
