package dev.waggle.model.object;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.meta.Version;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A one-time link to the console and, once it is opened, the session of the browser that opened it.
 * It holds only hashes, so a copy of the log lets nobody in.
 *
 * @param createdMillis {@code createdAt} in cluster time
 * @param createdBy the caller that requested the link, as shown in the history
 * @param lifetime counted from the creation of the link
 * @param codeHash SHA-256 of the link's code
 * @param proofHash SHA-256 of the cookie and the key together; empty until the link is opened
 * @param makers the chain of sessions that led to this link, the direct creator last; empty if the
 *     link came from the API socket, or an older version wrote it
 * @param makersLost true if the oldest sessions of that chain are not stored
 */
@RecordBuilder
public record ConsoleSession(
    ConsoleSessionId id,
    Version version,
    String name,
    ConsoleRole role,
    Instant createdAt,
    long createdMillis,
    String createdBy,
    Duration lifetime,
    String codeHash,
    Optional<String> proofHash,
    Optional<List<ConsoleSessionId>> makers,
    Optional<Boolean> makersLost)
    implements StoredObject, ConsoleSessionBuilder.With {

  /** A person's name. It has no space, so it cannot pass for {@code uid 0} in the history. */
  public static final String NAME = "[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}";

  /** How long a link can be opened. */
  public static final Duration LINK_LIFETIME = Duration.ofMinutes(10);

  public ConsoleSession {
    makers = makers.map(List::copyOf);
  }

  @Override
  public String key() {
    return id.value();
  }

  public boolean isOpened() {
    return proofHash.isPresent();
  }

  /** When the session expires or, until it is opened, the link. */
  public Instant expiresAt() {
    return createdAt.plus(validity());
  }

  /** {@link #expiresAt} in cluster time. */
  public long expiresMillis() {
    return createdMillis + validity().toMillis();
  }

  /** Uses the wall clock, because cluster time stands still while a swarm has no leader. */
  public boolean isValidAt(Instant now) {
    return now.isBefore(expiresAt());
  }

  private Duration validity() {
    return isOpened() || lifetime.compareTo(LINK_LIFETIME) < 0 ? lifetime : LINK_LIFETIME;
  }

  @Override
  public String toString() {
    return "ConsoleSession[" + id + ", " + name + ", " + role.apiName() + ", ***]";
  }
}
