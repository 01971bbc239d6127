package dev.waggle.model.spec;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/** Whether a node accepts tasks. */
public enum Availability implements ApiNamed {
  ACTIVE,
  /** The node gets no new tasks, and keeps its running ones. */
  PAUSE,
  /** The node gets no new tasks, and its running ones are shut down. */
  DRAIN;

  public static Optional<Availability> fromApi(String word) {
    return ApiNamed.find(values(), word);
  }
}
