package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.gate.Gate;
import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.events.EventJournal;
import dev.waggle.manager.adapter.history.HistoryProjector;
import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.app.admission.ExternalCaWatch;
import dev.waggle.manager.app.admission.LeaderAdmission;
import dev.waggle.manager.app.admission.RemoteClients;
import dev.waggle.manager.app.backup.Backups;
import dev.waggle.manager.app.backup.Rejoin;
import dev.waggle.manager.app.backup.RestoreCalls;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.LiveViews;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.membership.backup.BackupService;
import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Close;
import dev.waggle.manager.core.membership.lifecycle.NodeEvent;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.id.ClusterId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.NodeIdentity;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Assembles the parts that manage this node's swarm membership, and is their facade. */
public final class NodeMembership implements AutoCloseable {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(8);
  private static final Logger LOG = System.getLogger(NodeMembership.class.getName());
  private static final long UPKEEP_SECONDS = 5;

  private final ScheduledExecutorService upkeep =
      Executors.newSingleThreadScheduledExecutor(task -> Threads.daemon("waggle-upkeep", task));
  private final NodeRuntime runtime;
  private final LeaderAdmission admission;
  private final ManagerStart logs;
  private final ManagerPoll poll;
  private final NodeActions actions;
  private final NodeLoop loop;
  private final NodeLifecycle lifecycle;
  private final Backups backups;
  private final RemoteClients clients;

  /**
   * The node's command-line options that concern membership.
   *
   * @param join carried out if the data directory holds no membership
   * @param acceptedLostRecord the name of the log's damaged last record that is accepted as lost,
   *     or true
   */
  public record Options(Optional<SwarmJoinRequest> join, Optional<String> acceptedLostRecord) {}

  /**
   * Creates the parts, without opening ports or starting threads.
   *
   * @param gate opens the cluster port; not called during construction
   * @param steps notified of each step of a membership change
   * @param clock used to check the validity of certificates
   */
  public NodeMembership(
      DataDirectory dataDirectory,
      NodeAddresses addresses,
      Supplier<Gate> gate,
      HistoryProjector history,
      Steps steps,
      Options options,
      InstantSource clock) {
    this.runtime = new NodeRuntime(dataDirectory, gate, clock, this::restoreWarnings);
    this.admission = new LeaderAdmission(runtime);
    this.clients =
        new RemoteClients(
            runtime.current(),
            runtime::activeCertificate,
            clock,
            runtime.externalCa().signer(),
            dataDirectory.directory());
    this.logs =
        new ManagerStart(runtime, history, options.acceptedLostRecord(), this::stateChanged);
    JoinClient client = new JoinClient(clock, CALL_TIMEOUT);
    this.poll =
        new ManagerPoll(manager -> client.epochStatus(runtime.currentTls(), manager.addr()));
    JoinRequests joins = new JoinRequests(addresses, clock, options.join());
    this.actions = new NodeActions(runtime, logs, joins, steps);
    NodeQueries queries = new NodeQueries(runtime, addresses, joins, poll, admission);
    this.loop =
        new NodeLoop(
            runtime.facts(), new NodeLoop.Adapters(runtime::publish, actions::perform, queries));
    this.lifecycle = new NodeLifecycle(runtime, loop, new InitRequests(runtime, addresses), joins);
    this.backups =
        new Backups(
            lifecycle.restorer(new RestoreRequests(runtime, addresses, poll)),
            new Rejoin(dataDirectory, new RejoinOwner()),
            new RestoreCalls(runtime.current(), runtime::identity, runtime::currentTls));
  }

  private List<String> restoreWarnings() {
    return backups.warnings();
  }

  private void stateChanged() {
    loop.post(new NodeEvent.StateChanged());
    clients.prefetch();
  }

  private final class RejoinOwner implements Rejoin.Owner {
    @Override
    public ReloadableTls tls() {
      return runtime.currentTls();
    }

    @Override
    public void replace(NodeIdentity expected, NodeIdentity next) {
      lifecycle.goBack(expected, next);
    }
  }

  /** Resumes the membership that the data directory holds. */
  public void start() {
    loop.post(new NodeEvent.TimePassed());
    upkeep.scheduleWithFixedDelay(
        this::runUpkeep, UPKEEP_SECONDS, UPKEEP_SECONDS, TimeUnit.SECONDS);
  }

  /** Periodic work outside the lifecycle. Must not throw, which would cancel the schedule. */
  private void runUpkeep() {
    try {
      runtime.externalCa().poll();
      clients.prefetch();
      backups.poll();
      admission.recordExpired();
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "cannot check restores and certificates, retrying: " + e);
    }
  }

  public BackupService backups() {
    return backups;
  }

  public SwarmMembership lifecycle() {
    return lifecycle;
  }

  public Admission admission() {
    return admission;
  }

  public CurrentManager current() {
    return runtime.current();
  }

  public ViewSource newViews(SiteSource sites) {
    return new LiveViews(runtime.current(), runtime.peers(), sites);
  }

  /** The swarm's events that this node has seen. */
  public EventJournal events() {
    return runtime.events();
  }

  /** Returns this node's identity; empty outside a swarm. */
  public Optional<NodeIdentity> identity() {
    return runtime.identity();
  }

  /** This node's certificate; empty outside a swarm, and while the node is locked. */
  public Optional<NodeCertificate> certificate() {
    return runtime.activeCertificate();
  }

  /** Returns the cluster port's TLS context, which accepts any node of the swarm. */
  public Optional<SSLContext> serverTls() {
    return runtime.serverTls();
  }

  public RemoteClients clients() {
    return clients;
  }

  public ExternalCaWatch externalCa() {
    return runtime.externalCa();
  }

  public PeerHttp peers() {
    return runtime.peers();
  }

  /** The id of this node's swarm; empty outside of one. */
  public Optional<String> swarmId() {
    return runtime.status().identity().map(NodeIdentity::clusterId).map(ClusterId::value);
  }

  /** Returns the TLS context for connections to other managers. */
  public Optional<SSLContext> clientTls() {
    return runtime.clientTls();
  }

  /** Returns the checks for certificates presented at the cluster port. */
  public Certificates certificates() {
    return new PeerCertificates(runtime);
  }

  /** Closes what is open; the membership stays on the disk. */
  @Override
  public void close() {
    upkeep.shutdownNow();
    loop.close();
    poll.close();
    if (!(runtime.status().state() instanceof LocalNodeState.Transient)) {
      runtime.lock().fetches().markAllDelivered();
      runtime.lock().syncSetting(); // apply a last-moment change of autolock
    }
    actions.perform(new Close(false));
    logs.close();
    backups.close();
  }
}
