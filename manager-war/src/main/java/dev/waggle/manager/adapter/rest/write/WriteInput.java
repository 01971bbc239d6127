package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.spec.Payload;
import java.util.Optional;

/**
 * The body and headers of a write request.
 *
 * @param version the client's API version
 * @param versionNamed whether the path names the version
 * @param registryAuth credentials for pulling
 * @param inBatch whether it is part of {@link Requests}, and may refer to objects created there
 */
public record WriteInput(
    Payload body,
    ApiVersion version,
    boolean versionNamed,
    Optional<String> registryAuth,
    boolean inBatch) {

  <T> T decode(Class<T> type) {
    return RequestBody.decode(body.bytes(), type);
  }

  @Override
  public String toString() {
    return "WriteInput[version=" + version + "]";
  }
}
