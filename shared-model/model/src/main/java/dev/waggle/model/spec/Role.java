package dev.waggle.model.spec;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/** A node's role in the swarm. */
public enum Role implements ApiNamed {
  WORKER,
  MANAGER;

  public static Optional<Role> fromApi(String word) {
    return ApiNamed.find(values(), word);
  }
}
