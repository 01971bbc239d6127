package dev.waggle.manager.adapter.gate.http;

import dev.waggle.model.api.ApiVersion;
import java.util.Optional;

/** The versions of the API that the host's engine serves. Clients may use all of Waggle's. */
public record EngineDialect(ApiVersion lowest, ApiVersion highest) {
  /** Of an engine that has not answered yet: it gets every request as it is, and may refuse it. */
  public static final EngineDialect UNKNOWN =
      new EngineDialect(ApiVersion.LOWEST, ApiVersion.HIGHEST);

  /** The request target with the engine's version that is nearest to the one that it names. */
  public String target(String target) {
    return ApiVersion.split(target)
        .map(asked -> "/v" + nearest(asked.version()) + asked.path())
        .orElse(target);
  }

  private ApiVersion nearest(ApiVersion asked) {
    if (asked.refusal(ApiVersion.HIGHEST).isPresent()) {
      return asked; // what it means is unknown here: the engine decides
    }
    if (asked.compareTo(lowest) < 0) {
      return lowest;
    }
    return asked.compareTo(highest) > 0 ? highest : asked;
  }

  /** Whether the client counts on a change of that version, which the engine does not have. */
  public boolean lacks(String target, String change) {
    return asked(target)
        .filter(asked -> !asked.isBelow(change) && nearest(asked).isBelow(change))
        .isPresent();
  }

  /** Whether the engine applies a change of that version, which the client does not know. */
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
