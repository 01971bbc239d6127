package dev.waggle.model.stack;

import dev.waggle.model.meta.ApiNamed;
import java.util.Arrays;
import java.util.Optional;

/** Which tool's interpretation of a Compose file applies, where the two differ. */
public enum Dialect implements ApiNamed {
  /** {@code docker compose}. */
  COMPOSE,
  /** {@code docker stack deploy}. */
  DOCKER;

  public static Optional<Dialect> fromApi(String word) {
    return Arrays.stream(values()).filter(dialect -> dialect.apiName().equals(word)).findFirst();
  }
}
