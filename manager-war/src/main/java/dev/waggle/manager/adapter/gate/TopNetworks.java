package dev.waggle.manager.adapter.gate;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.spec.ServiceSpec;
import dev.waggle.model.validation.OlderApi;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * {@code Networks} at the top of a service, where docker-py puts them. API 1.44 ignores them.
 * Beside an older engine a client has that version only because Waggle offers it, and must not lose
 * its networks for that. The gate moves them, so that a leader of any release sees them.
 */
final class TopNetworks {
  private static final Pattern WRITE = Pattern.compile("POST /services/(create|.+/update)");
  private static final String IGNORED_SINCE = "1.44";

  private TopNetworks() {}

  static boolean concern(EngineRequest request) {
    return WRITE.matcher(request.call()).matches()
        && request.dialect().highest().isBelow(IGNORED_SINCE)
        && !request.isBelow(IGNORED_SINCE);
  }

  /** The spec with them in its task template; empty if it is to stay as it is. */
  static Optional<byte[]> moved(byte[] body) {
    ServiceSpec spec;
    try {
      spec = EngineJson.api().fromClient(body, ServiceSpec.class);
    } catch (MalformedJsonException e) {
      return Optional.empty(); // the leader says what is wrong with it
    }
    if (spec.networks().orElse(List.of()).isEmpty()
        || !spec.taskTemplateOrEmpty().networksOrEmpty().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(EngineJson.api().toJsonBytes(OlderApi.unversioned(spec)));
  }
}
