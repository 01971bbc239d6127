package dev.waggle.model.object;

import dev.waggle.model.meta.Copies;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * A person or a tool that has got a certificate for the API. Only what is written here counts, so a
 * manager that does not know a client refuses it.
 *
 * @param key {@link #digest} of its public key
 * @param root {@link #digest} of the root certificate that it was given to trust; empty once that
 *     was replaced
 * @param hosts names and addresses by which it reaches managers, beside those that they know
 */
public record RemoteClient(
    String name,
    String key,
    String root,
    List<String> hosts,
    Instant createdAt,
    Instant expiresAt,
    boolean revoked) {
  /** The form of a name, which is also that of a docker context and of a directory. */
  public static final String NAME = "[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}";

  /** The {@code OU} of its certificate. No version takes it for a node's. */
  public static final String UNIT = "swarm-client";

  public RemoteClient {
    hosts = Copies.of(hosts);
  }

  public RemoteClient asRevoked() {
    return new RemoteClient(name, key, root, hosts, createdAt, expiresAt, true);
  }

  public RemoteClient withoutRoot() {
    return new RemoteClient(name, key, "", hosts, createdAt, expiresAt, revoked);
  }

  /** SHA-256 as 64 hex digits. */
  public static String digest(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
