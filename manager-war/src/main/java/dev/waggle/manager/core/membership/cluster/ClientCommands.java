package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.ByEngine;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.RemoteClient;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The commands that add, renew and revoke remote clients. An expired or revoked client is kept
 * until its name is reused or the list is full, so that it can be told why it is refused. All
 * commands return the client's name.
 */
public final class ClientCommands {
  static final int MAX_CLIENTS = 200;

  /** Each manager's certificate lists all hosts, and Java limits a handshake to 32 KB. */
  static final int MAX_HOSTS = 32;

  private static final Duration DEFAULT_LIFETIME = Duration.ofDays(90);
  private static final Duration MAX_LIFETIME = Duration.ofDays(3650);

  /** Matches the names in a worker's certificate: its role and its node id. */
  private static final Pattern WORKER_NAMES = Pattern.compile("(?i)swarm-worker|[0-9a-z]{25}");

  private ClientCommands() {}

  /**
   * Lets the owner of a key use the API.
   *
   * @param key as {@link RemoteClient#key}
   */
  public static Command<String> add(ClientRequest request, String key) {
    return Command.of(
        name -> name,
        (draft, context) ->
            ClusterCommands.withCluster(
                draft,
                cluster -> {
                  Instant now = context.wallClock();
                  Optional<Rejection> fault = validate(request).map(Rejection::badParameter);
                  if (fault.isPresent()) {
                    return Verdict.refused(fault.get());
                  }
                  Instant end =
                      now.plus(request.lifetime().orElse(DEFAULT_LIFETIME))
                          .truncatedTo(ChronoUnit.SECONDS);
                  String root = ClientRules.roots(cluster).getFirst().digest();
                  List<String> hosts = request.hosts().stream().distinct().toList();
                  return withClient(
                          cluster,
                          new RemoteClient(request.name(), key, root, hosts, now, end, false))
                      .then(all -> put(draft, cluster, all, now, request.name()));
                }));
  }

  /**
   * Accepts the client's certificate for longer. Managers go by the stored date, not by that in the
   * certificate, so the client needs no new file. Without a lifetime it never shortens.
   */
  public static Command<String> renew(String name, Optional<Duration> lifetime) {
    return Command.of(
        same -> same,
        (draft, context) ->
            ClusterCommands.withCluster(
                draft,
                cluster -> {
                  Instant now = context.wallClock();
                  RemoteClient old = ClientRules.named(cluster, name).orElse(null);
                  if (old == null) {
                    return Verdict.refused(Rejection.notFound("client", name));
                  }
                  Optional<String> fault =
                      lifetimeFault(lifetime).or(() -> whyNotRenewable(cluster, old));
                  if (fault.isPresent()) {
                    return Verdict.refused(Rejection.badParameter(fault.get()));
                  }
                  Instant end =
                      now.plus(lifetime.orElse(DEFAULT_LIFETIME)).truncatedTo(ChronoUnit.SECONDS);
                  RemoteClient renewed =
                      lifetime.isEmpty() && end.isBefore(old.expiresAt()) ? old : old.until(end);
                  List<RemoteClient> all = new ArrayList<>(cluster.bookkeeping().clients());
                  all.set(all.indexOf(old), renewed);
                  return put(draft, cluster, all, now, name);
                }));
  }

  private static Optional<String> whyNotRenewable(Cluster cluster, RemoteClient client) {
    Optional<ClientRules.Root> root = ClientRules.rootOf(cluster, client);
    if (client.revoked() || root.isEmpty()) {
      return Optional.of(
          "client %s was revoked, or the CA was rotated: add it again".formatted(client.name()));
    }
    return root.get().key().isEmpty()
        ? Optional.of("the external CA has set the end: revoke the client, and add it again")
        : Optional.empty();
  }

  private static Optional<String> lifetimeFault(Optional<Duration> wanted) {
    Duration lifetime = wanted.orElse(DEFAULT_LIFETIME);
    return lifetime.toSeconds() < 1 || lifetime.compareTo(MAX_LIFETIME) > 0
        ? Optional.of(
            "invalid Lifetime: must be between 1 second and " + MAX_LIFETIME.toDays() + " days")
        : Optional.empty();
  }

  /** Revokes a client's certificate. Idempotent. */
  public static Command<String> revoke(String name) {
    return Command.of(
        same -> same,
        (draft, context) ->
            ClusterCommands.withCluster(
                draft,
                cluster -> {
                  if (ClientRules.named(cluster, name).isEmpty()) {
                    return Verdict.refused(Rejection.notFound("client", name));
                  }
                  List<RemoteClient> all =
                      cluster.bookkeeping().clients().stream()
                          .map(client -> client.name().equals(name) ? client.asRevoked() : client)
                          .toList();
                  return put(draft, cluster, all, context.wallClock(), name);
                }));
  }

  /** Caps the requested lifetime at the remaining validity of the signed certificate. */
  public static ClientRequest capLifetime(ClientRequest request, Duration remaining) {
    return request.lifetime().orElse(DEFAULT_LIFETIME).compareTo(remaining) <= 0
        ? request
        : new ClientRequest(
            request.name(),
            request.publicKey(),
            Optional.of(remaining),
            request.hosts(),
            request.certificateRequest());
  }

  /** Validates the request without the state, and returns the first error. */
  public static Optional<String> validate(ClientRequest request) {
    if (!request.name().matches(RemoteClient.NAME)) {
      return Optional.of(
          "invalid Name: up to 63 letters, digits and _.-, beginning with a letter or a digit");
    }
    if (lifetimeFault(request.lifetime()).isPresent()) {
      return lifetimeFault(request.lifetime());
    }
    return request.hosts().stream()
        .filter(WORKER_NAMES.asMatchPredicate())
        .findFirst()
        .map(host ->
            "invalid host "
                + host
                + ": a worker's certificate could have the same name; use the fully qualified name");
  }

  private static Verdict<List<RemoteClient>> withClient(Cluster cluster, RemoteClient added) {
    Predicate<RemoteClient> isInvalid =
        client ->
            ClientRules.state(cluster, client, added.createdAt()) != ClientSummary.State.VALID;
    if (ClientRules.named(cluster, added.name()).filter(isInvalid.negate()).isPresent()) {
      return conflict(
          "client " + added.name() + " has a valid certificate: revoke it, or choose another name");
    }
    List<RemoteClient> all = new ArrayList<>(cluster.bookkeeping().clients());
    all.removeIf(client -> client.name().equals(added.name()));
    all.add(added);
    if (!isWithinLimits(all)) {
      all.removeIf(isInvalid);
    }
    return isWithinLimits(all)
        ? Verdict.accepted(all)
        : conflict(
            "a swarm has at most %d clients, with %d different hosts in all: revoke some"
                .formatted(MAX_CLIENTS, MAX_HOSTS));
  }

  private static boolean isWithinLimits(List<RemoteClient> all) {
    return all.size() <= MAX_CLIENTS
        && all.stream().flatMap(client -> client.hosts().stream()).distinct().count() <= MAX_HOSTS;
  }

  private static <R> Verdict<R> conflict(String message) {
    return Verdict.refused(new ByEngine(EngineKind.CONFLICT, message));
  }

  private static Verdict<String> put(
      Draft draft, Cluster cluster, List<RemoteClient> all, Instant now, String name) {
    if (!all.equals(cluster.bookkeeping().clients())) {
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withClients(all)).withUpdatedAt(now));
    }
    return Verdict.accepted(name);
  }
}
