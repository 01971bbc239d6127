package dev.waggle.model.stack;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Which tool's interpretation of a Compose file applies, where the two differ. */
public enum Dialect {
  /** {@code docker compose}. */
  COMPOSE,
  /** {@code docker stack deploy}. */
  DOCKER;

  public String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<Dialect> fromApi(String word) {
    return Arrays.stream(values()).filter(dialect -> dialect.apiName().equals(word)).findFirst();
  }
}
