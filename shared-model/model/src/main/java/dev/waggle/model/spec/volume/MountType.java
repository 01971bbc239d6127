package dev.waggle.model.spec.volume;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/** Kind of a mount. */
public enum MountType implements ApiNamed {
  BIND,
  VOLUME,
  TMPFS,
  NPIPE,
  CLUSTER,
  IMAGE;

  public static Optional<MountType> fromApi(String word) {
    return ApiNamed.find(values(), word);
  }
}
