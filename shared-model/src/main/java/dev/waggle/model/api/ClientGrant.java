package dev.waggle.model.api;

import dev.waggle.model.meta.Copies;
import java.time.Instant;
import java.util.Map;

/**
 * What a client needs beside its key. Nothing of it is secret.
 *
 * @param certificate PEM text
 * @param trustRoot PEM text, by which the client knows managers
 * @param managers host and cluster port of each, by node id
 */
public record ClientGrant(
    String certificate, String trustRoot, Instant expiresAt, Map<String, String> managers) {
  public ClientGrant {
    managers = Copies.of(managers);
  }
}
