package dev.waggle.manager.app.admission;

import dev.waggle.manager.adapter.gate.access.Clients;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.ClientCertificates;
import dev.waggle.manager.adapter.security.ClusterPortTls;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.cluster.ClientCommands;
import dev.waggle.manager.core.cluster.ClientIssuer;
import dev.waggle.manager.core.cluster.ClientRules;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.decision.Proposals;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RemoteClient;
import dev.waggle.model.spec.Role;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** What this manager does for clients on other machines. Shared by all threads. */
public final class RemoteClients implements Clients, ClientIssuer {
  private static final Logger LOG = System.getLogger(RemoteClients.class.getName());

  /** One is in use for each address of this machine. */
  private static final int MOST_CONTEXTS = 16;

  /** Longer than an election, which must end no stream. */
  private static final Duration UNINFORMED = Duration.ofSeconds(10);

  private final CurrentManager manager;
  private final Supplier<Optional<NodeCertificate>> own;
  private final InstantSource clock;
  private final Map<ClusterPortTls, Optional<SSLContext>> contexts = new ConcurrentHashMap<>();

  public RemoteClients(
      CurrentManager manager, Supplier<Optional<NodeCertificate>> own, InstantSource clock) {
    this.manager = manager;
    this.own = own;
    this.clock = clock;
  }

  @Override
  public ClientGrant add(ClientRequest request, Proposals proposals) {
    PublicKey key =
        ClientCertificates.key(request.publicKey())
            .orElseThrow(
                () ->
                    wrong(
                        "invalid PublicKey: must be an ECDSA P-256 key in X.509 format, as base64"));
    if (!request.hosts().stream().allMatch(ClusterPortTls::isHost)) {
      throw wrong("invalid Hosts: each must be a DNS name or an IP address, without a port");
    }
    proposals.submit(ClientCommands.add(request, RemoteClient.digest(key.getEncoded())));
    // This also tells the other managers of the commit, before the client can come to them.
    ClusterState state = proposals.read();
    return state
        .cluster()
        .flatMap(cluster -> grant(state, cluster, request.name(), key))
        .orElseThrow(
            () ->
                new RejectedException(
                    Rejection.unavailable("the swarm's CA has just changed: try again")));
  }

  private static Optional<ClientGrant> grant(
      ClusterState state, Cluster cluster, String name, PublicKey key) {
    Map<String, String> managers = new TreeMap<>();
    state.nodes().stream()
        .filter(node -> node.role() == Role.MANAGER)
        .forEach(
            node ->
                node.bookkeeping()
                    .clusterAddr()
                    .ifPresent(at -> managers.put(node.id().value(), at)));
    return ClientRules.named(cluster, name)
        .flatMap(
            client ->
                ClientRules.rootOf(cluster, client)
                    .map(
                        root ->
                            new ClientGrant(
                                ClientCertificates.sign(client, key, cluster.id(), root),
                                root.certificate(),
                                client.expiresAt(),
                                managers)));
  }

  private static RejectedException wrong(String message) {
    return new RejectedException(Rejection.badParameter(message));
  }

  @Override
  public List<ClientSummary> list(Proposals proposals) {
    return proposals
        .read()
        .cluster()
        .map(cluster -> ClientRules.list(cluster, clock.instant()))
        .orElse(List.of());
  }

  @Override
  public Optional<String> refusal(String name, String key) {
    return manager
        .known()
        .flatMap(ClusterState::cluster)
        .map(cluster -> ClientRules.refusal(cluster, name, key, clock.instant()))
        .orElse(Optional.of(LocalSwarm.WORKER_CANNOT_TELL));
  }

  @Override
  public boolean isInformed() {
    return manager.group().filter(group -> group.wasInformedWithin(UNINFORMED)).isPresent();
  }

  @Override
  public Optional<SSLContext> tls(String address) {
    if (contexts.size() > MOST_CONTEXTS) {
      contexts.clear();
    }
    return manager
        .known()
        .flatMap(state -> own.get().flatMap(shown -> door(state, shown, address)))
        .flatMap(door -> contexts.computeIfAbsent(door, this::context));
  }

  /**
   * This manager's certificate for the console, with its own names and these; empty on a worker.
   */
  public Optional<ClusterPortTls> named(List<String> further) {
    return manager
        .known()
        .flatMap(state -> own.get().flatMap(shown -> named(state, shown, further)));
  }

  private static Optional<ClusterPortTls> door(
      ClusterState state, NodeCertificate shown, String address) {
    List<RemoteClient> clients =
        state.cluster().map(one -> one.bookkeeping().clients()).orElse(List.of());
    List<String> hosts = new ArrayList<>(List.of(address));
    clients.forEach(client -> hosts.addAll(client.hosts()));
    return clients.isEmpty() ? Optional.empty() : named(state, shown, hosts);
  }

  private static Optional<ClusterPortTls> named(
      ClusterState state, NodeCertificate shown, List<String> further) {
    Optional<Cluster> cluster = state.cluster();
    Optional<Node> self = state.nodes().get(shown.identity().nodeId());
    if (cluster.isEmpty() || self.isEmpty()) {
      return Optional.empty();
    }
    List<String> hosts = new ArrayList<>(further);
    // Loopback is for a client behind a tunnel.
    hosts.addAll(List.of(self.get().hostname(), "localhost", "127.0.0.1"));
    self.get().bookkeeping().clusterAddr().map(Addressing::host).ifPresent(hosts::add);
    return Optional.of(new ClusterPortTls(shown, ClientRules.roots(cluster.get()), hosts));
  }

  private Optional<SSLContext> context(ClusterPortTls door) {
    try {
      return Optional.of(door.context(clock));
    } catch (GeneralSecurityException e) {
      LOG.log(Level.WARNING, "this manager cannot serve remote clients for now: " + e.getMessage());
      return Optional.empty();
    }
  }
}
