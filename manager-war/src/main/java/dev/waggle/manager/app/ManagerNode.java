package dev.waggle.manager.app;

import dev.waggle.manager.adapter.gate.Gate;
import dev.waggle.manager.adapter.gate.GateConfig;
import dev.waggle.manager.adapter.gate.access.GateSecret;
import dev.waggle.manager.adapter.gate.events.EventSources;
import dev.waggle.manager.adapter.gate.events.ViewStreams;
import dev.waggle.manager.adapter.gate.listener.GateException;
import dev.waggle.manager.adapter.gate.upstream.LocalServer;
import dev.waggle.manager.adapter.history.HistoryFollowing;
import dev.waggle.manager.adapter.history.HistoryProjector;
import dev.waggle.manager.adapter.history.HistorySettings;
import dev.waggle.manager.adapter.host.LocalHost;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.adapter.node.SocketGroup;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.app.admission.ExternalCaWatch;
import dev.waggle.manager.app.admission.RemoteClients;
import dev.waggle.manager.app.console.ConsoleCertificate;
import dev.waggle.manager.app.console.ConsolePort;
import dev.waggle.manager.app.console.KnownSessions;
import dev.waggle.manager.app.console.LeaderStore;
import dev.waggle.manager.app.console.LoginService;
import dev.waggle.manager.app.images.ImageStore;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.DataSearcher;
import dev.waggle.manager.app.manager.RegistryWatch;
import dev.waggle.manager.app.membership.NodeAddresses;
import dev.waggle.manager.app.membership.NodeMembership;
import dev.waggle.manager.app.membership.Steps;
import dev.waggle.manager.app.move.CopyMarker;
import dev.waggle.manager.app.move.VolumeMover;
import dev.waggle.manager.app.site.SiteWatch;
import dev.waggle.manager.core.commands.session.ConsoleLogins;
import dev.waggle.manager.core.commands.session.Requester;
import dev.waggle.manager.core.deciders.data.DataCleaner;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.membership.backup.BackupService;
import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.membership.cluster.ClientIssuer;
import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.monitor.ManagerCondition;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.node.SharedSocket;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/**
 * The parts of a node that last as long as its process: data directory, gate (the proxy in front of
 * the API) and membership lifecycle.
 */
final class ManagerNode implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ManagerNode.class.getName());
  private final ManagerConfig config;
  private final DataDirectory dataDirectory;
  private final GateSecret secret = GateSecret.random();
  private final HistoryProjector history;
  private final NodeMembership membership;
  private final LocalHost host;
  private final RemoteClients clients;
  private final LoginService.Parts console;
  private final ViewSource views;
  private final Gate gate;
  private final List<DataSearcher> searchers;
  private final RegistryWatch registries;
  private final SiteWatch sites;
  private final ImageStore images;

  /**
   * Creates the parts, without opening ports or starting threads.
   *
   * @param server the application server behind the gate
   * @param steps notified of each step of a membership change
   * @param clock used to check the validity of certificates
   */
  ManagerNode(
      ManagerConfig config,
      HistorySettings history,
      DataDirectory dataDirectory,
      LocalServer server,
      Steps steps,
      InstantSource clock) {
    this.config = config;
    this.dataDirectory = dataDirectory;
    this.history = new HistoryProjector(history);
    this.membership =
        new NodeMembership(
            dataDirectory,
            new NodeAddresses(config.listen(), config.raftPort(), config.advertise()),
            this::gate,
            this.history,
            steps,
            new NodeMembership.Options(config.joinRequest(), config.acceptedLostRecord()),
            clock);
    this.host = new LocalHost(config.engineSocket(), config.hostname(), dataDirectory.directory());
    this.clients = membership.clients();
    CurrentManager current = membership.current();
    KnownSessions sessions = new KnownSessions(current::localState, config.hostname(), clock);
    ConsoleCertificate certificate =
        new ConsoleCertificate(config.console(), dataDirectory.directory(), clients::tlsWithHosts);
    this.console =
        new LoginService.Parts(
            sessions,
            new ConsolePort(
                config.console(), dataDirectory.directory(), this::gate, sessions, certificate),
            new LeaderStore(current, membership.peers()),
            current::stale,
            membership.lifecycle()::local);
    current.onSessionsChanged(console.port()::sessionsChanged);
    this.gate =
        new Gate(
            new GateConfig(
                server,
                config::engineSocket,
                membership.current(),
                membership.current(),
                membership.current(),
                membership.current()::stream,
                new EventSources(membership.events(), new HistoryFollowing(this.history)),
                membership::serverTls,
                membership::clientTls,
                membership.certificates(),
                clients,
                sessions,
                membership::swarmId,
                Optional.of(dataDirectory.directory())),
            secret);
    gate.setStateSource(membership.current()::localState);
    this.searchers =
        DataSearcher.of(
            current, gate.disks(), new CopyMarker(current::localState, gate.transport())::mark);
    this.registries = new RegistryWatch(current::localState, host.registries()::checkLogin);
    this.sites = new SiteWatch(current::localState);
    this.views = membership.newViews(sites);
    gate.setViewSource(views, ViewStreams.PERIOD);
    this.images =
        new ImageStore(
            dataDirectory, config.engineSocket(), current, membership.peers(), this::qualifyActor);
    gate.setImageSource(images);
    gate.setMover(
        new VolumeMover(
            current, membership.peers(), gate.disks(), gate.transport(), this::qualifyActor));
  }

  /**
   * Locks the data directory and creates the parts, without opening ports or starting threads.
   *
   * @throws RuntimeException with a one-line message for the operator
   */
  static ManagerNode start(Config settings, LocalServer server) {
    ManagerConfig config = ManagerConfig.from(settings, hostname());
    HistorySettings history = HistoryConfig.from(settings, config.dataDir());
    Optional<GroupPrincipal> group =
        ManagerConfig.text(settings, "waggle.socket.group").map(SocketGroup::named);
    DataDirectory dataDirectory = DataDirectory.open(config.dataDir(), config.moved());
    try {
      group.ifPresent(dataDirectory::setSocketGroup);
      return new ManagerNode(
          config, history, dataDirectory, server, Steps.logged(), InstantSource.system());
    } catch (RuntimeException e) {
      dataDirectory.close();
      throw e;
    }
  }

  private static String hostname() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException _) {
      return unresolvedHostname();
    }
  }

  private static String unresolvedHostname() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException _) {
      return "localhost";
    }
  }

  /** Resumes the stored membership, and opens the local socket once the application answers. */
  void open() {
    config.metrics().map(Addressing::socketAddress).ifPresent(gate::openMetrics);
    images.start();
    membership.start();
    searchers.forEach(DataSearcher::start);
    registries.start();
    sites.start();
    gate.openLocal(dataDirectory.socket(), dataDirectory.socketGroup())
        .whenComplete((_, failure) -> {
          if (failure == null) {
            LOG.log(
                Level.INFO,
                "node " + config.hostname() + " listens on unix://" + dataDirectory.socket());
            console.port().start();
            config.engineSocket().ifPresent(this::openForContainers);
          } else {
            StartUp.fail(failure.getCause() == null ? failure : failure.getCause());
          }
        });
  }

  private void openForContainers(Path engine) {
    try {
      gate.openForContainers(new SharedSocket(dataDirectory.directory(), engine));
    } catch (GateException | IllegalStateException e) {
      LOG.log(
          Level.WARNING,
          "cannot open the API socket for containers; they see the Docker Engine but not the swarm: "
              + e.getMessage());
    }
  }

  private Gate gate() {
    return gate;
  }

  GateSecret secret() {
    return secret;
  }

  SwarmMembership lifecycle() {
    return membership.lifecycle();
  }

  CurrentManager current() {
    return membership.current();
  }

  ManagerCondition condition() {
    return new ManagerCondition(lifecycle().local(), current().condition());
  }

  Optional<NodeCertificate> certificate() {
    return membership.certificate();
  }

  ExternalCaWatch externalCa() {
    return membership.externalCa();
  }

  List<Metric> requestMetrics() {
    return gate.requestMetrics();
  }

  ImageFiles imageFiles() {
    return images.files();
  }

  DataCleaner cleaner() {
    return gate.cleaner();
  }

  NodeDisks disks() {
    return gate.disks();
  }

  Path dataDir() {
    return dataDirectory.directory();
  }

  ViewSource views() {
    return views;
  }

  HistoryProjector history() {
    return history;
  }

  /** Appends this node's id to a local user: a uid is meaningful only on its machine. */
  String qualifyActor(String actor) {
    boolean isQualified = actor.contains("@") || !actor.startsWith("uid ");
    return isQualified
        ? actor
        : actor + membership.identity().map(self -> " @ " + self.nodeId().value()).orElse("");
  }

  Admission admission() {
    return membership.admission();
  }

  BackupService backups() {
    return membership.backups();
  }

  ClientIssuer clients() {
    return clients;
  }

  /** The console's links and sessions, for one request. */
  ConsoleLogins console(Requester requester) {
    return new LoginService(console, requester);
  }

  long consoleRefusals() {
    return console.sessions().refusals();
  }

  RegistryWatch registries() {
    return registries;
  }

  SiteSource sites() {
    return sites;
  }

  LocalHost host() {
    return host;
  }

  /**
   * The order matters: closes the listeners, hands over leadership, closes the log, flushes the
   * history, and unlocks the data directory.
   */
  @Override
  public void close() {
    try {
      searchers.forEach(DataSearcher::close);
      registries.close();
      sites.close();
      images.close();
      console.port().close();
      gate.close();
    } finally {
      // Close the log even if classes can no longer be loaded: a shared server keeps running.
      closeState();
    }
  }

  private void closeState() {
    membership.close();
    history.close();
    dataDirectory.close();
  }
}
