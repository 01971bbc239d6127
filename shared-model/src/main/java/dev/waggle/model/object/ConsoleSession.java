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
 * @param createdMillis cluster time of {@code createdAt}
 * @param createdBy who asked for the link, as the history names callers
 * @param lifetime counted from the creation of the link
 * @param codeHash SHA-256 of the link's code
 * @param proofHash SHA-256 of the cookie and the key together; empty until the link is opened
 * @param makers the session that made the link, last, and those that made that one; empty for a
 *     link of the API socket, and if a version that does not store them has written it
 * @param makersLost true if it has more makers than are stored, before the first one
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
  public static final Duration TO_OPEN = Duration.ofMinutes(10);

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

  /** The same in cluster time. */
  public long expiresMillis() {
    return createdMillis + validity().toMillis();
  }

  /** By the wall clock, because cluster time stands still while a swarm has no leader. */
  public boolean isValidAt(Instant now) {
    return now.isBefore(expiresAt());
  }

  private Duration validity() {
    return isOpened() || lifetime.compareTo(TO_OPEN) < 0 ? lifetime : TO_OPEN;
  }

  @Override
  public String toString() {
    return "ConsoleSession[" + id + ", " + name + ", " + role.apiName() + ", ***]";
  }
}
