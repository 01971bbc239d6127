package dev.waggle.manager.app.admission;

import static dev.waggle.manager.core.state.decision.RejectedException.badParameter;

import dev.waggle.manager.adapter.gate.access.Clients;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.CaOrder;
import dev.waggle.manager.adapter.security.ClientCertificates;
import dev.waggle.manager.adapter.security.ClusterPortTls;
import dev.waggle.manager.adapter.security.ExternalRoot;
import dev.waggle.manager.adapter.security.ExternalSigner;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.NamedCertificate;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.membership.cluster.ClientCommands;
import dev.waggle.manager.core.membership.cluster.ClientIssuer;
import dev.waggle.manager.core.membership.cluster.ClientRules;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.model.meta.Sha256;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RemoteClient;
import dev.waggle.model.spec.Role;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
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

/** Issues and checks the certificates of API clients on other machines. Thread-safe. */
public final class RemoteClients implements Clients, ClientIssuer {
  private static final Logger LOG = System.getLogger(RemoteClients.class.getName());

  /** Bounds the cache. Each address of this machine needs one TLS context. */
  private static final int MAX_CONTEXTS = 16;

  /** How long the state may be stale. Longer than an election, so that streams survive one. */
  private static final Duration MAX_STALENESS = Duration.ofSeconds(10);

  private final CurrentManager manager;
  private final Supplier<Optional<NodeCertificate>> ownCert;
  private final InstantSource clock;
  private final ExternalSigner external;
  private final NamedCertificate serverCert;
  private final Map<ClusterPortTls, Optional<SSLContext>> contexts = new ConcurrentHashMap<>();

  public RemoteClients(
      CurrentManager manager,
      Supplier<Optional<NodeCertificate>> ownCert,
      InstantSource clock,
      ExternalSigner external,
      Path directory) {
    this.external = external;
    this.serverCert = new NamedCertificate(external, directory, clock);
    this.manager = manager;
    this.ownCert = ownCert;
    this.clock = clock;
  }

  @Override
  public ClientGrant add(ClientRequest request, Optional<String> stack, Proposals proposals) {
    PublicKey key =
        ClientCertificates.key(request.publicKey())
            .orElseThrow(() ->
                badParameter(
                    "invalid PublicKey: must be an ECDSA P-256 key in X.509 format, as base64"));
    if (!request.hosts().stream().allMatch(ClusterPortTls::isHost)) {
      throw badParameter("invalid Hosts: each must be a DNS name or an IP address, without a port");
    }
    ClusterState before = proposals.read();
    ClientRules.Root root =
        ClientRules.roots(before.cluster().orElseThrow(RemoteClients::caChanged)).getFirst();
    // Sign before storing the client, so that a CA failure leaves no client behind.
    Optional<String> signed =
        root.key().isEmpty()
            ? Optional.of(signExternally(before, root, request, key))
            : Optional.empty();
    ClientRequest granted =
        signed
            .flatMap(pem -> IssuedCertificates.of(pem).expiry())
            .map(end -> ClientCommands.capLifetime(request, Duration.between(clock.instant(), end)))
            .orElse(request);
    String digest = Sha256.hex(key.getEncoded());
    proposals.submit(
        ClientCommands.add(
            granted, stack.map(one -> RemoteClient.keyOf(digest, one)).orElse(digest)));
    // The read also propagates the commit to the other managers before the client contacts them.
    ClusterState state = proposals.read();
    Cluster cluster = state.cluster().orElseThrow(RemoteClients::caChanged);
    RemoteClient client =
        ClientRules.named(cluster, request.name())
            .filter(added -> ClientRules.rootOf(cluster, added).equals(Optional.of(root)))
            .orElseThrow(RemoteClients::caChanged);
    prefetch();
    serverCert.await();
    return new ClientGrant(
        signed.orElseGet(() -> ClientCertificates.sign(client, key, cluster.id(), root)),
        root.certificate(),
        client.expiresAt(),
        managers(state));
  }

  private String signExternally(
      ClusterState state, ClientRules.Root root, ClientRequest request, PublicKey key) {
    Optional<String> fault = ClientCommands.validate(request);
    if (fault.isPresent()) {
      throw badParameter(fault.get());
    }
    Cluster cluster = state.cluster().orElseThrow();
    ExternalRoot signers = ExternalRoot.of(root.certificate(), cluster);
    try {
      CaOrder order =
          CaOrder.client(
              request.certificateRequest().orElse(""), key, request.name(), cluster.id());
      // Try the hosts first: if the CA refuses one, managers get no certificate for any client.
      Identity self = ownCert.get().orElseThrow(RemoteClients::caChanged).identity();
      external.sign(
          signers,
          CaOrder.forOwnKey(
              NodeKey.generate(),
              self,
              state
                  .nodes()
                  .get(self.nodeId())
                  .map(node -> hosts(node, request.hosts()))
                  .orElse(request.hosts())));
      return external.sign(signers, order);
    } catch (GeneralSecurityException e) {
      throw badParameter(
          "invalid CertificateRequest, which the external CA needs: " + e.getMessage());
    }
  }

  /** Prefetches this manager's server certificate from the external CA. Does not block. */
  public void prefetch() {
    manager
        .localState()
        .filter(state -> state.cluster().filter(RemoteClients::lacksCaKey).isPresent())
        .ifPresent(state ->
            ownCert.get().ifPresent(nodeCert -> tlsForClients(state, nodeCert, "localhost")));
  }

  private static boolean lacksCaKey(Cluster cluster) {
    return cluster.bookkeeping().caKeyPem().isEmpty()
        || cluster.bookkeeping().signerKeyPem().isEmpty();
  }

  private static RejectedException caChanged() {
    return RejectedException.unavailable("the swarm's CA has just changed: try again");
  }

  private static Map<String, String> managers(ClusterState state) {
    Map<String, String> managers = new TreeMap<>();
    state.nodes().stream()
        .filter(node -> node.role() == Role.MANAGER)
        .forEach(node ->
            node.bookkeeping().clusterAddr().ifPresent(at -> managers.put(node.id().value(), at)));
    return managers;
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
        .localState()
        .flatMap(ClusterState::cluster)
        .map(cluster -> ClientRules.refusal(cluster, name, key, clock.instant()))
        .orElse(Optional.of(LocalSwarm.IS_WORKER));
  }

  @Override
  public Optional<String> stackOf(String name) {
    return named(name).flatMap(RemoteClient::stack);
  }

  @Override
  public Optional<String> expiryWarning(String name) {
    return named(name).flatMap(client -> ClientRules.expiryWarning(client, clock.instant()));
  }

  private Optional<RemoteClient> named(String name) {
    return manager
        .localState()
        .flatMap(ClusterState::cluster)
        .flatMap(cluster -> ClientRules.named(cluster, name));
  }

  @Override
  public boolean isUpToDate() {
    return manager.group().filter(group -> group.wasCaughtUpWithin(MAX_STALENESS)).isPresent();
  }

  @Override
  public Optional<SSLContext> tls(String address) {
    if (contexts.size() > MAX_CONTEXTS) {
      contexts.clear();
    }
    return manager
        .localState()
        .flatMap(
            state -> ownCert.get().flatMap(nodeCert -> tlsForClients(state, nodeCert, address)))
        .flatMap(portTls -> contexts.computeIfAbsent(portTls, this::context));
  }

  /**
   * Returns the console's certificate, with {@code extraHosts} as extra names; empty on a worker.
   */
  public Optional<ClusterPortTls> tlsWithHosts(List<String> extraHosts) {
    // Await a fetch that this call starts: the login link must describe the final certificate.
    currentTls(extraHosts).ifPresent(_ -> serverCert.await());
    return currentTls(extraHosts);
  }

  private Optional<ClusterPortTls> currentTls(List<String> extraHosts) {
    return manager
        .localState()
        .flatMap(
            state -> ownCert.get().flatMap(nodeCert -> tlsWithHosts(state, nodeCert, extraHosts)));
  }

  private Optional<ClusterPortTls> tlsForClients(
      ClusterState state, NodeCertificate nodeCert, String address) {
    List<RemoteClient> clients =
        state.cluster().map(one -> one.bookkeeping().clients()).orElse(List.of());
    List<String> hosts = new ArrayList<>(List.of(address));
    clients.forEach(client -> hosts.addAll(client.hosts()));
    return clients.isEmpty() ? Optional.empty() : tlsWithHosts(state, nodeCert, hosts);
  }

  private Optional<ClusterPortTls> tlsWithHosts(
      ClusterState state, NodeCertificate nodeCert, List<String> extraHosts) {
    Optional<Cluster> cluster = state.cluster();
    Optional<Node> self = state.nodes().get(nodeCert.identity().nodeId());
    if (cluster.isEmpty() || self.isEmpty()) {
      return Optional.empty();
    }
    List<String> hosts = hosts(self.get(), extraHosts);
    NodeCertificate best =
        lacksCaKey(cluster.get()) ? serverCert.of(cluster.get(), nodeCert, hosts) : nodeCert;
    return Optional.of(new ClusterPortTls(best, ClientRules.roots(cluster.get()), hosts));
  }

  private static List<String> hosts(Node self, List<String> extraHosts) {
    List<String> hosts = new ArrayList<>(extraHosts);
    // Loopback is for a client behind a tunnel.
    hosts.addAll(List.of(self.hostname(), "localhost", "127.0.0.1"));
    self.bookkeeping().clusterAddr().map(Addressing::host).ifPresent(hosts::add);
    return hosts;
  }

  private Optional<SSLContext> context(ClusterPortTls portTls) {
    try {
      return Optional.of(portTls.context(clock));
    } catch (GeneralSecurityException e) {
      LOG.log(Level.WARNING, "this manager cannot serve remote clients for now: " + e.getMessage());
      return Optional.empty();
    }
  }
}
