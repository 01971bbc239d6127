package dev.waggle.model.object.service;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/** State of a rolling update. */
public enum UpdateState implements ApiNamed {
  UPDATING,
  PAUSED,
  COMPLETED,
  ROLLBACK_STARTED,
  ROLLBACK_PAUSED,
  ROLLBACK_COMPLETED;

  public static Optional<UpdateState> fromApi(String word) {
    return ApiNamed.find(values(), word);
  }
}
