package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.http.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Shared code of the handlers that refuse options which the host's engine does not know. */
final class NewerOptions {
  /** The values that clients send for an option that the user did not set. */
  private static final Set<Object> UNSET = Set.of("", "0", 0, false, List.of(), Map.of());

  private NewerOptions() {}

  static boolean isSet(Object value) {
    return !UNSET.contains(value);
  }

  static Refusal refusal(ApiRequest request, String option, String since) {
    return new Refusal(
        400,
        "%s requires API version %s, but this host's engine has %s: leave it out, or upgrade the engine"
            .formatted(option, since, request.dialect().highest()));
  }
}
