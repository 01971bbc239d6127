package dev.waggle.model.spec.service;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/** What a rolling update does when too many tasks fail. */
public enum FailureAction implements ApiNamed {
  PAUSE,
  CONTINUE,
  ROLLBACK;

  public static Optional<FailureAction> fromApi(String word) {
    return ApiNamed.find(values(), word);
  }
}
