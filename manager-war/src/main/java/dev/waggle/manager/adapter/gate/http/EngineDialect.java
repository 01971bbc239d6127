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
        .map(client -> "/v" + clamp(client.version()) + client.path())
        .orElse(target);
  }

  private ApiVersion clamp(ApiVersion client) {
    if (client.refusal(ApiVersion.HIGHEST).isPresent()) {
      return client; // unknown to Waggle: let the engine decide
    }
    if (client.compareTo(lowest) < 0) {
      return lowest;
    }
    return client.compareTo(highest) > 0 ? highest : client;
  }

  /** Whether the client's API version is at least {@code since}, but the engine's is older. */
  public boolean lacks(String target, String since) {
    return clientVersion(target)
        .filter(client -> !client.isBelow(since) && clamp(client).isBelow(since))
        .isPresent();
  }

  /** Whether the client's API version is below {@code since}, but the engine's lowest isn't. */
  public boolean forcesAtLeast(String target, String since) {
    return clientVersion(target)
        .filter(client -> client.isBelow(since) && !clamp(client).isBelow(since))
        .isPresent();
  }

  /** Docker's refusal of a version that is too new both for Waggle and for the engine. */
  public Optional<String> tooNewError(String target) {
    return clientVersion(target)
        .filter(client -> client.compareTo(highest) > 0)
        .flatMap(client -> client.refusal(ApiVersion.HIGHEST));
  }

  private static Optional<ApiVersion> clientVersion(String target) {
    return ApiVersion.split(target).map(ApiVersion.Versioned::version);
  }
}
