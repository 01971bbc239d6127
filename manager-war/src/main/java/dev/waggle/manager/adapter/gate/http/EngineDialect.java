package dev.waggle.manager.adapter.gate.http;

import dev.waggle.model.api.ApiVersion;
import java.util.Optional;

/** The API versions that the host's engine serves. Clients may use any that Waggle supports. */
public record EngineDialect(ApiVersion lowest, ApiVersion highest) {
  /** Assumed until the engine first responds: requests pass unchanged, and may be refused. */
  public static final EngineDialect UNKNOWN =
      new EngineDialect(ApiVersion.LOWEST, ApiVersion.HIGHEST);

  /** Returns the target with its API version clamped to the engine's range. */
  public String target(String target) {
    return ApiVersion.split(target)
        .map(asked -> "/v" + nearest(asked.version()) + asked.path())
        .orElse(target);
  }

  private ApiVersion nearest(ApiVersion asked) {
    if (asked.refusal(ApiVersion.HIGHEST).isPresent()) {
      return asked; // unknown to Waggle: let the engine decide
    }
    if (asked.compareTo(lowest) < 0) {
      return lowest;
    }
    return asked.compareTo(highest) > 0 ? highest : asked;
  }

  /** Whether the client's API version is at least {@code change}, but the engine's is older. */
  public boolean lacks(String target, String change) {
    return asked(target)
        .filter(asked -> !asked.isBelow(change) && nearest(asked).isBelow(change))
        .isPresent();
  }

  /** Whether the client's API version is below {@code change}, but the engine's lowest isn't. */
  public boolean imposes(String target, String change) {
    return asked(target)
        .filter(asked -> asked.isBelow(change) && !nearest(asked).isBelow(change))
        .isPresent();
  }

  /** Docker's refusal of a version that is too new both for Waggle and for the engine. */
  public Optional<String> tooNew(String target) {
    return asked(target)
        .filter(asked -> asked.compareTo(highest) > 0)
        .flatMap(asked -> asked.refusal(ApiVersion.HIGHEST));
  }

  private static Optional<ApiVersion> asked(String target) {
    return ApiVersion.split(target).map(ApiVersion.Versioned::version);
  }
}
