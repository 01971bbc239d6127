package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.spec.Payload;
import java.util.Optional;

/**
 * What a write brings besides its path.
 *
 * @param version of the API that the client speaks
 * @param versionNamed whether the client has it in its path
 * @param registryAuth credentials for pulling
 * @param amongOthers whether it is one of {@link Requests}, and may name what an earlier one
 *     creates
 */
public record Sent(
    Payload body,
    ApiVersion version,
    boolean versionNamed,
    Optional<String> registryAuth,
    boolean amongOthers) {

  <T> T decode(Class<T> type) {
    return RequestBody.decode(body.bytes(), type);
  }

  @Override
  public String toString() {
    return "Sent[version=" + version + "]";
  }
}
