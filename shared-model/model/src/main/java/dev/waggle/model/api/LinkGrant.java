package dev.waggle.model.api;

import dev.waggle.model.object.ConsoleRole;
import java.time.Instant;
import java.util.Optional;

/**
 * A link to the console. Whoever opens it first gets the session.
 *
 * @param link the address of this manager's console, with the code after {@code #}
 * @param openBy when the link expires unless it is opened
 * @param expiresAt when the session expires
 * @param local whether only this manager knows the link, which then ends when it stops
 * @param hostname of this manager
 * @param warning why it is local, and what to do about that
 * @param fingerprint SHA-256 of the listener's certificate; absent without TLS
 */
public record LinkGrant(
    String link,
    String code,
    String name,
    ConsoleRole role,
    Instant openBy,
    Instant expiresAt,
    boolean local,
    String hostname,
    Optional<String> warning,
    Optional<String> fingerprint) {
  @Override
  public String toString() {
    return "LinkGrant[" + name + ", " + role.apiName() + ", ***]";
  }
}
