package dev.waggle.model.object;

import dev.waggle.model.meta.Copies;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A person or tool with a client certificate for the API. A certificate is valid only with this
 * record, so a manager refuses clients that it does not know.
 *
 * @param key the digest of the client's public key. For one stack it is followed by a slash and the
 *     stack's name
 * @param root the {@link #digest} of the root CA that it trusts; empty once that was replaced
 * @param hosts extra names and addresses by which the client reaches managers
 */
public record RemoteClient(
    String name,
    String key,
    String root,
    List<String> hosts,
    Instant createdAt,
    Instant expiresAt,
    boolean revoked) {
  /** The pattern of a client's name, which also names a docker context and a directory. */
  public static final String NAME = "[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}";

  /** The {@code OU} of client certificates. No version mistakes it for a node's. */
  public static final String UNIT = "swarm-client";

  public RemoteClient {
    hosts = Copies.of(hosts);
  }

  public static String keyOf(String digest, String stack) {
    return digest + "/" + stack;
  }

  /** Returns the only stack that the client may change; empty if it is root. */
  public Optional<String> stack() {
    return key.contains("/") ? Optional.of(key.substring(key.indexOf('/') + 1)) : Optional.empty();
  }

  public RemoteClient until(Instant end) {
    return new RemoteClient(name, key, root, hosts, createdAt, end, revoked);
  }

  public RemoteClient asRevoked() {
    return new RemoteClient(name, key, root, hosts, createdAt, expiresAt, true);
  }

  public RemoteClient withoutRoot() {
    return new RemoteClient(name, key, "", hosts, createdAt, expiresAt, revoked);
  }
}
