package dev.waggle.manager.core.membership.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.api.ClientSummary;
import dev.waggle.model.api.ClientSummary.State;
import dev.waggle.model.meta.Sha256;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.RemoteClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules for whether a client's certificate is valid, by the swarm's state and the date. */
public final class ClientRules {
  private static final Duration NOTICE = Duration.ofDays(30);

  private ClientRules() {}

  public static Optional<RemoteClient> named(Cluster cluster, String name) {
    return cluster.bookkeeping().clients().stream()
        .filter(client -> client.name().equals(name))
        .findFirst();
  }

  /** Lists all stored clients, sorted by name. */
  public static List<ClientSummary> list(Cluster cluster, Instant now) {
    return cluster.bookkeeping().clients().stream()
        .map(c ->
            new ClientSummary(
                c.name(),
                state(cluster, c, now),
                c.createdAt(),
                c.expiresAt(),
                c.hosts(),
                c.stack()))
        .sorted(Comparator.comparing(ClientSummary::name))
        .toList();
  }

  /** Returns why the client with this name and key is refused; empty if it is accepted. */
  public static Optional<String> refusal(Cluster cluster, String name, String key, Instant now) {
    Optional<RemoteClient> stored = named(cluster, name).filter(client -> client.key().equals(key));
    String add = "create a new one on a manager with \"waggle client add\"";
    Optional<String> why =
        stored.isEmpty()
            ? Optional.of("is not known to the swarm: " + add)
            : switch (state(cluster, stored.get(), now)) {
              case VALID -> Optional.empty();
              case EXPIRED ->
                  Optional.of(
                      "expired at %s: %s, or %s"
                          .formatted(stored.get().expiresAt(), add, renew(name)));
              case REVOKED -> Optional.of("was revoked: " + add);
              case SUPERSEDED ->
                  Optional.of("was invalidated by the rotation of the swarm's CA: " + add);
            };
    return why.map(reason -> "the certificate of client " + name + " " + reason);
  }

  public static Stream<RemoteClient> valid(Cluster cluster, Instant now) {
    return cluster.bookkeeping().clients().stream()
        .filter(client -> state(cluster, client, now) == State.VALID);
  }

  /** Returns a line if the valid client expires within 30 days. */
  public static Optional<String> expiryWarning(RemoteClient client, Instant now) {
    return now.plus(NOTICE).isAfter(client.expiresAt())
        ? Optional.of(
            "the certificate of client %s expires at %s: %s on a manager"
                .formatted(client.name(), client.expiresAt(), renew(client.name())))
        : Optional.empty();
  }

  private static String renew(String name) {
    return "run \"waggle client renew " + name + "\"";
  }

  static State state(Cluster cluster, RemoteClient client, Instant now) {
    if (client.revoked()) {
      return State.REVOKED;
    }
    if (now.isAfter(client.expiresAt())) {
      return State.EXPIRED;
    }
    return rootOf(cluster, client).isPresent() ? State.VALID : State.SUPERSEDED;
  }

  /**
   * A root certificate and its key, as PEM text. The key is empty if only an external CA has it.
   */
  public record Root(String certificate, String key) {
    String digest() {
      return Sha256.hex(certificate.getBytes(UTF_8));
    }

    @Override
    public String toString() {
      return "Root[***]";
    }
  }

  /** The swarm's roots: two during a rotation, of which the first is the one that will stay. */
  public static List<Root> roots(Cluster cluster) {
    Cluster.Bookkeeping internal = cluster.bookkeeping();
    Root current = new Root(internal.caCertPem(), internal.caKeyPem());
    return internal
        .rootRotation()
        .map(next -> List.of(new Root(next.caCertPem(), next.caKeyPem()), current))
        .orElse(List.of(current));
  }

  /** Detaches clients from the old root, so they stay invalid even if that root is reused. */
  static List<RemoteClient> afterRotation(Cluster rotating) {
    String next = roots(rotating).getFirst().digest();
    return rotating.bookkeeping().clients().stream()
        .map(client -> client.root().equals(next) ? client : client.withoutRoot())
        .toList();
  }

  /** The root that the client trusts; empty if the swarm has it no more. */
  public static Optional<Root> rootOf(Cluster cluster, RemoteClient client) {
    return roots(cluster).stream().filter(root -> root.digest().equals(client.root())).findFirst();
  }
}
