package dev.waggle.model.spec.network;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/** Where a port is published. */
public enum PublishMode implements ApiNamed {
  /** On every node. */
  INGRESS,
  /** On the nodes of the service's tasks. */
  HOST;

  public static Optional<PublishMode> fromApi(String word) {
    return ApiNamed.find(values(), word);
  }
}
