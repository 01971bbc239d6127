package dev.waggle.model.object;

import dev.waggle.model.meta.ApiNamed;
import java.util.Arrays;
import java.util.Optional;

/** What a session of the console may do. Each role includes those before it. */
public enum ConsoleRole implements ApiNamed {
  VIEWER,
  OPERATOR,
  ADMINISTRATOR;

  public boolean includes(ConsoleRole other) {
    return compareTo(other) >= 0;
  }

  public static Optional<ConsoleRole> fromApi(String word) {
    return Arrays.stream(values()).filter(role -> role.apiName().equals(word)).findFirst();
  }
}
