package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.gate.Gate;
import dev.waggle.manager.adapter.gate.events.EventJournal;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.adapter.security.ExpiredCertificateRule;
import dev.waggle.manager.adapter.security.ExternalSigner;
import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.PeerRule;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.app.admission.AdmittingNode;
import dev.waggle.manager.app.admission.ExternalCaWatch;
import dev.waggle.manager.app.admission.ListedCertificates;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.app.manager.SpaceWatch;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.lifecycle.LocalStatus;
import dev.waggle.manager.core.membership.lifecycle.NodeFacts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Holds this node's open resources (TLS, ports, log), and the status that its lifecycle has last
 * published. Only {@link NodeActions} opens and closes; any thread may read.
 */
final class NodeRuntime implements AdmittingNode {
  private static final long BIND_SECONDS = 30;

  private final DataDirectory dataDirectory;
  private final Supplier<Gate> gate;
  private final InstantSource clock;
  private final NodeFacts facts;
  private final CurrentManager current;
  private final ManagerLock lock;
  private final SpaceWatch space;
  private final ExternalCaWatch externalCa;
  private final EventJournal events;
  private final Supplier<List<String>> restoreWarnings;
  private final ListedCertificates certificates = new ListedCertificates();
  private final PeerHttp peers = new PeerHttp(this::clientTls);
  private volatile LocalStatus status;
  private volatile Optional<Tls> tls = Optional.empty();

  private record Tls(ReloadableTls keys, SSLContext server, SSLContext client) {}

  /**
   * @param gate opens and closes the cluster port; not called during construction
   * @param clock used to check the validity of certificates
   */
  NodeRuntime(
      DataDirectory dataDirectory,
      Supplier<Gate> gate,
      InstantSource clock,
      Supplier<List<String>> restoreWarnings) {
    this.dataDirectory = dataDirectory;
    this.gate = gate;
    this.clock = clock;
    this.restoreWarnings = restoreWarnings;
    this.status = LocalStatus.atStart(dataDirectory.identity());
    this.facts = new LiveFacts(dataDirectory, () -> current().openLog(), clock);
    this.current = new CurrentManager(this::status, facts);
    this.lock = new ManagerLock(dataDirectory, current);
    this.space = new SpaceWatch(dataDirectory.directory(), current);
    this.events = new EventJournal(clock);
    this.externalCa =
        new ExternalCaWatch(
            () -> current().localState().flatMap(ClusterState::cluster),
            new ExternalSigner(this::activeCertificate, clock));
  }

  LocalStatus status() {
    return status;
  }

  void publish(LocalStatus next) {
    status = next;
  }

  LocalSwarm local() {
    LocalSwarm shown = status.describe(facts);
    return shown
        .withWarnings(shown.nodeId().isPresent() ? restoreWarnings.get() : List.of())
        .withWarnings(lock.warning().stream().toList())
        .withWarnings(externalCa.warnings())
        .withWarnings(space.warnings());
  }

  NodeFacts facts() {
    return facts;
  }

  DataDirectory dataDirectory() {
    return dataDirectory;
  }

  EventJournal events() {
    return events;
  }

  ManagerLock lock() {
    return lock;
  }

  SpaceWatch space() {
    return space;
  }

  ListedCertificates certificates() {
    return certificates;
  }

  PeerHttp peers() {
    return peers;
  }

  @Override
  public ExternalCaWatch externalCa() {
    return externalCa;
  }

  @Override
  public InstantSource clock() {
    return clock;
  }

  @Override
  public CurrentManager current() {
    return current;
  }

  @Override
  public Optional<NodeIdentity> identity() {
    return tls.isPresent() ? status.identity() : Optional.empty();
  }

  @Override
  public EpochStatus epochStatus(NodeIdentity self, Optional<NodeId> caller) {
    return ManagerPoll.epochStatus(this, self, caller);
  }

  @Override
  public IssuedCertificates issuedTo(Node node) {
    return certificates.issuedTo(node);
  }

  @Override
  public boolean isOwnCertificate(X509Certificate presented) {
    return activeCertificate().filter(own -> own.isSameAs(presented)).isPresent();
  }

  @Override
  public Optional<NodeCredentials> credentials() {
    return dataDirectory.credentials();
  }

  NodeCredentials requireCredentials() {
    return credentials()
        .orElseThrow(
            () -> new IllegalStateException("no certificate in " + dataDirectory.directory()));
  }

  /** The certificate on disk. */
  NodeCertificate certificate() {
    return NodeCertificate.of(requireCredentials());
  }

  @Override
  public ReloadableTls currentTls() {
    return tls(certificate());
  }

  ReloadableTls tls(NodeCertificate shown) {
    return new ReloadableTls(shown, clock, certificates::isManagerKey);
  }

  /** Returns the certificate that the cluster port presents; empty while the port is closed. */
  Optional<NodeCertificate> activeCertificate() {
    return tls.map(open -> open.keys().certificate());
  }

  /** Returns the cluster port's TLS context, which accepts any node of the swarm. */
  Optional<SSLContext> serverTls() {
    return tls.map(Tls::server);
  }

  /** Returns the TLS context for connections to other managers. */
  Optional<SSLContext> clientTls() {
    return tls.map(Tls::client);
  }

  /** Returns the TLS state that cluster port and Raft port share, so a renewal reaches both. */
  ReloadableTls openTls() {
    Optional<Tls> open = tls;
    if (open.isPresent()) {
      return open.get().keys();
    }
    ReloadableTls keys = currentTls();
    SSLContext server = keys.context(PeerRule.MEMBER, ExpiredCertificateRule.ANYBODY);
    tls = Optional.of(new Tls(keys, server, keys.context(PeerRule.MANAGER)));
    return keys;
  }

  /** Switches to a renewed certificate. Connections stay open, but clients stop reusing them. */
  void switchCertificate(NodeCredentials renewed) {
    Optional<Tls> open = tls;
    open.ifPresent(old -> old.keys().replace(NodeCertificate.of(renewed)));
    tls = open.map(old -> new Tls(old.keys(), old.server(), old.keys().context(PeerRule.MANAGER)));
  }

  void openClusterPort(NodeIdentity self) {
    openTls();
    InetSocketAddress listen = Addressing.socketAddress(self.listeners().listen());
    try {
      gate.get().openCluster(listen).toCompletableFuture().get(BIND_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while opening " + listen, e);
    } catch (ExecutionException | TimeoutException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new IllegalStateException(String.valueOf(cause.getMessage()), cause);
    }
  }

  void closeLog() {
    current.close();
    certificates.update(ClusterState.empty());
  }

  void close(boolean staysManager) {
    lock.close();
    closeLog();
    if (!staysManager) {
      events.onDemoted();
    }
    gate.get().closeCluster();
    tls = Optional.empty();
  }
}
