package dev.waggle.model.spec.network;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/** How the name of a service resolves. */
public enum ResolutionMode implements ApiNamed {
  /** One virtual address. */
  VIP,
  /** DNS round robin over the tasks' addresses. */
  DNSRR;

  public static Optional<ResolutionMode> fromApi(String word) {
    return ApiNamed.find(values(), word);
  }
}
