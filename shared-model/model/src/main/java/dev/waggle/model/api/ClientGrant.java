package dev.waggle.model.api;

import dev.waggle.model.meta.Copies;
import java.time.Instant;
import java.util.Map;

/**
 * The answer to a {@link ClientRequest}. It contains no secret.
 *
 * @param certificate PEM text
 * @param trustRoot the root CA with which the client verifies managers, as PEM text
 * @param managers host and cluster port of each manager, by node id
 */
public record ClientGrant(
    String certificate, String trustRoot, Instant expiresAt, Map<String, String> managers) {
  public ClientGrant {
    managers = Copies.of(managers);
  }
}
