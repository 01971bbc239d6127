package dev.waggle.model.spec.network;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/** Protocol of a published port. */
public enum PortProtocol implements ApiNamed {
  TCP,
  UDP,
  SCTP;

  public static Optional<PortProtocol> fromApi(String word) {
    return ApiNamed.find(values(), word);
  }
}
