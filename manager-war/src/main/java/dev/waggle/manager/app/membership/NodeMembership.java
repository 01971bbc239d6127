package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.Epoch;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.manager.adapter.gate.Gate;
import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.events.EventJournal;
import dev.waggle.manager.adapter.history.HistoryProjector;
import dev.waggle.manager.adapter.node.NodeHome;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.PeerRule;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.app.backup.Backups;
import dev.waggle.manager.app.backup.Rejoin;
import dev.waggle.manager.app.backup.RestoreCalls;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.LiveViews;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.backup.BackupService;
import dev.waggle.manager.core.cluster.Admission;
import dev.waggle.manager.core.cluster.SwarmMembership;
import dev.waggle.manager.core.view.ViewSource;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.id.ClusterId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.Threads;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** This node's membership of a swarm, with its parts joined: all that the wiring sees of it. */
public final class NodeMembership implements AutoCloseable {
  private static final Duration CALL = Duration.ofSeconds(8);
  private static final Duration RECOVERY_PAUSE = Duration.ofSeconds(1);
  private static final long LOOK_SECONDS = 5;

  private final ScheduledExecutorService thread = lifecycleThread();
  private final NodeRuntime runtime;
  private final LeaderAdmission admission;
  private final NodeLifecycle lifecycle;
  private final EpochWatch epochs;
  private final Renewal renewal;
  private final Backups backups;

  /**
   * Makes the parts; opens nothing and begins no thread yet.
   *
   * @param gate opens the cluster door; asked for only after this is made
   * @param steps told of each step of a change
   * @param acceptCut the name of the damaged last record of the log that is accepted as lost, or
   *     true
   * @param clock says which certificates are valid
   */
  public NodeMembership(
      NodeHome home,
      NodeAddresses addresses,
      Supplier<Gate> gate,
      HistoryProjector history,
      Steps steps,
      Optional<String> acceptCut,
      InstantSource clock) {
    this.runtime =
        new NodeRuntime(
            home, gate, thread, new NodeRuntime.Observers(history, steps), acceptCut, clock);
    this.admission = new LeaderAdmission(runtime);
    SeatClient seats = new SeatClient(runtime.peers());
    LogRecovery recovery = recovery(home);
    LearnerPromotion promotion = new LearnerPromotion(runtime, recovery, seats, thread);
    JoinClient client = new JoinClient(clock, CALL);
    SoleLeadership leadership = new SoleLeadership(runtime);
    this.epochs =
        new EpochWatch(
            runtime, manager -> client.life(runtime.heldTls(), manager.addr()), new Findings());
    this.lifecycle =
        new NodeLifecycle(
            runtime,
            new NodeLifecycle.Ways(
                new SwarmInit(runtime, addresses, leadership),
                new SwarmJoin(runtime, addresses, promotion),
                promotion,
                new SwarmLeave(runtime, seats, admission),
                new ForceNewCluster(
                    runtime,
                    addresses,
                    leadership,
                    self ->
                        epochs
                            .forbidForce(self)
                            .or(() -> ManagerLock.forbidForce(self.otherManagers()))),
                epochs,
                recovery,
                new AddressWatch(
                    runtime, addresses::now, addresses::isGone, admission, seats::moved)),
            new AgentReadiness(new AgentDirectory(home.directory())),
            thread);
    this.backups =
        new Backups(
            lifecycle.restorer(new SwarmRestore(runtime, addresses, leadership)),
            new Rejoin(home, new RejoinOwner()),
            new RestoreCalls(runtime.current(), runtime::identity, runtime::heldTls),
            runtime.status()::restores);
    RoleSwitch roles = new RoleSwitch(runtime, promotion);
    this.renewal =
        new Renewal(
            runtime,
            new NextCertificate(runtime, admission, client),
            (grant, credentials) -> {
              recovery.cancel(); // it waits on the same thread, for what may need this one first
              carriedOut(
                  () -> {
                    recovery.proceed();
                    roles.take(grant, credentials);
                  });
            },
            new SecureRandom());
  }

  private LogRecovery recovery(NodeHome home) {
    return new LogRecovery(
        home,
        new RecoveringParts(),
        () -> {
          Optional<SSLContext> tls = Optional.of(runtime.heldTls().context(PeerRule.MANAGER));
          return new SeatClient(new PeerHttp(() -> tls));
        },
        runtime.status()::failedAgain,
        InstantSource.system(),
        () -> pause(RECOVERY_PAUSE));
  }

  private final class RecoveringParts implements LogRecovery.Parts {
    @Override
    public void open(NodeIdentity identity) {
      runtime.open(identity);
    }

    @Override
    public void awaitLog(NodeIdentity identity, String why) {
      runtime.awaitLog(identity, why);
    }

    @Override
    public void close(NodeIdentity identity) {
      runtime.closePartsToBecome(identity);
    }

    @Override
    public String advice(NodeIdentity identity) {
      return epochs.advice(identity);
    }
  }

  /** The lifecycle's thread changes what the node is. */
  private final class Findings implements EpochWatch.Findings {
    @Override
    public void superseded(String why) {
      thread.execute(() -> runtime.superseded(why));
    }

    @Override
    public void notOurs(List<Epoch> others) {
      thread.execute(() -> runtime.notOurs(others));
    }
  }

  private final class RejoinOwner implements Rejoin.Owner {
    @Override
    public ReloadableTls tls() {
      return runtime.heldTls();
    }

    @Override
    public boolean replace(NodeIdentity expected, NodeIdentity next) {
      Supplier<Boolean> change =
          () -> {
            boolean same = runtime.home().identity().equals(Optional.of(expected));
            if (same) {
              runtime.replaced(next);
            }
            return same;
          };
      return CompletableFuture.supplyAsync(change, thread).join();
    }
  }

  private static void pause(Duration howLong) {
    try {
      Thread.sleep(howLong.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while requesting a copy of the Raft log", e);
    }
  }

  private static ScheduledExecutorService lifecycleThread() {
    return Executors.newSingleThreadScheduledExecutor(task -> Threads.daemon("waggle-node", task));
  }

  private void carriedOut(Runnable change) throws InterruptedException {
    try {
      thread.submit(change).get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(String.valueOf(e.getCause()), e);
    }
  }

  /**
   * Takes up the membership that the data directory holds.
   *
   * @param join carried out if it holds none
   */
  public void start(Optional<SwarmJoinRequest> join) {
    lifecycle.resume(join);
    thread.scheduleWithFixedDelay(this::poll, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
    renewal.start();
    epochs.start();
  }

  private void poll() {
    lifecycle.look();
    backups.poll();
  }

  /** Backup and restore. */
  public BackupService backups() {
    return backups;
  }

  /** Init, join and leave. */
  public SwarmMembership lifecycle() {
    return lifecycle;
  }

  /** What this node does for others while it leads. */
  public Admission admission() {
    return admission;
  }

  /** The manager's part, if this node is one. */
  public CurrentManager current() {
    return runtime.current();
  }

  /** Creates the source of the console's views. */
  public ViewSource newViews() {
    return new LiveViews(runtime.current(), runtime.peers());
  }

  /** The swarm's events that this node has seen. */
  public EventJournal events() {
    return runtime.events();
  }

  /** Who this node is in its swarm; empty while it is in none. */
  public Optional<NodeIdentity> identity() {
    return runtime.identity();
  }

  /** This node's certificate; empty outside a swarm, and while the node is locked. */
  public Optional<NodeCertificate> certificate() {
    return runtime.shown();
  }

  /** For the cluster door: any node of the swarm may show its certificate. */
  public Optional<SSLContext> serverTls() {
    return runtime.serverTls();
  }

  /** Makes what serves clients on other machines. */
  public RemoteClients newClients() {
    return new RemoteClients(runtime.current(), runtime::shown, runtime.clock());
  }

  /** For requests to other managers. */
  public PeerHttp peers() {
    return runtime.peers();
  }

  /** The id of this node's swarm; empty outside of one. */
  public Optional<String> swarmId() {
    return runtime.swarm().map(ClusterId::value);
  }

  /** For connections to other managers. */
  public Optional<SSLContext> clientTls() {
    return runtime.clientTls();
  }

  /** What a certificate opens at the cluster door. */
  public Certificates certificates() {
    return new ShownCertificates(runtime);
  }

  /** Closes what is open; the membership stays on the disk. */
  @Override
  public void close() {
    renewal.close();
    epochs.close();
    lifecycle.close();
    backups.close();
  }
}
