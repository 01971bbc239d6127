package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.Epoch;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.manager.adapter.gate.Gate;
import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.events.EventJournal;
import dev.waggle.manager.adapter.history.HistoryFeed;
import dev.waggle.manager.adapter.history.HistoryProjector;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.NodeHome;
import dev.waggle.manager.adapter.raft.RaftConfig;
import dev.waggle.manager.adapter.security.EndedRule;
import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.PeerRule;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.MachineProbes;
import dev.waggle.manager.app.manager.ManagerRuntime;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.app.manager.SpaceWatch;
import dev.waggle.manager.core.cluster.EpochRule;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.dispatch.ProbeRequest;
import dev.waggle.manager.core.dispatch.ProbeResult;
import dev.waggle.manager.core.history.HistoryLine;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.object.Node;
import dev.waggle.node.NodeCredentials;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * What is open of a node that is in a swarm: the cluster door, and on a manager its {@link
 * ManagerRuntime}. Only the lifecycle's thread changes it; any thread may ask.
 */
final class NodeRuntime implements AutoCloseable {
  private static final long DOOR_SECONDS = 30;

  private final NodeHome home;
  private final Supplier<Gate> gate;
  private final LocalStatus status = new LocalStatus();
  private final CurrentManager current = new CurrentManager(this::local, status::hasError);
  private final Executor thread;
  private final HistoryProjector history;
  private final Optional<String> acceptCut;
  private final InstantSource clock;
  private final Steps steps;
  private final ManagerLock lock;
  private final SpaceWatch space;
  private final EventJournal events;
  private volatile Optional<NodeIdentity> identity = Optional.empty();

  /** What a node shows as itself while it is closed, to be opened again or in another role. */
  private volatile Optional<NodeIdentity> becoming = Optional.empty();

  /** What it shows as itself from its start until it has taken up what is on the disk. */
  private volatile Optional<NodeIdentity> resuming = Optional.empty();

  private final ListedCertificates known = new ListedCertificates();
  private volatile boolean awaitsLog;
  private volatile Optional<ReloadableTls> tls = Optional.empty();
  private volatile Optional<SSLContext> serverTls = Optional.empty();
  private volatile Optional<SSLContext> clientTls = Optional.empty();
  private final PeerHttp peers = new PeerHttp(this::clientTls);
  private final MachineProbes probes = new MachineProbes(peers);

  /** They are told what happens here. */
  record Observers(HistoryProjector history, Steps steps) {}

  /**
   * @param gate opens and closes the cluster door; asked for only after this is made
   * @param thread the lifecycle's, for changes that come from the log
   * @param acceptCut as {@link RaftConfig} has it
   * @param clock says which certificates are valid
   */
  NodeRuntime(
      NodeHome home,
      Supplier<Gate> gate,
      Executor thread,
      Observers observers,
      Optional<String> acceptCut,
      InstantSource clock) {
    this.home = home;
    this.lock = new ManagerLock(home, current);
    this.space = new SpaceWatch(home.directory(), current);
    this.gate = gate;
    this.thread = thread;
    this.history = observers.history();
    this.acceptCut = acceptCut;
    this.clock = clock;
    this.events = new EventJournal(clock);
    this.steps = observers.steps();
  }

  /** A step of a change is done. */
  void done(Step step) {
    steps.done(step);
  }

  EventJournal events() {
    return events;
  }

  NodeHome home() {
    return home;
  }

  InstantSource clock() {
    return clock;
  }

  /** What a certificate opens at the cluster door. */
  Certificates.Worth worth(X509Certificate shown) {
    Instant now = clock.instant();
    return known.worth(shown, now, () -> certificate().isValidAt(now));
  }

  /** Its own certificate always counts: a log that lost its last entry may lack it. */
  Certificates.Listing listing(X509Certificate presented) {
    return isOwn(presented) ? Certificates.Listing.LISTED : known.listing(presented);
  }

  boolean isOwn(X509Certificate presented) {
    return shown().filter(own -> own.isSameAs(presented)).isPresent();
  }

  /** The certificate on the disk. */
  NodeCertificate certificate() {
    return home.credentials()
        .map(NodeCertificate::of)
        .orElseThrow(() -> new IllegalStateException("no certificate in " + home.directory()));
  }

  /** The certificate on the disk, as both sides of this node's connections use it. */
  ReloadableTls heldTls() {
    return tls(certificate());
  }

  /** Another one of this node. */
  ReloadableTls tls(NodeCertificate shown) {
    return new ReloadableTls(shown, clock, known::areOfManager);
  }

  IssuedCertificates issued(Node node) {
    return known.issued(node);
  }

  /** The other managers' cluster doors. */
  PeerHttp peers() {
    return peers;
  }

  /** What this node says of itself. */
  LocalStatus status() {
    return status;
  }

  ManagerLock lock() {
    return lock;
  }

  /** Any thread, before the lifecycle's gets to it: a member must never look like a stranger. */
  void resuming() {
    try {
      resuming = home.identity();
    } catch (RuntimeException e) {
      return; // the lifecycle's thread reads it again, and shows the error
    }
    current.expect(resuming.flatMap(NodeIdentity::seat).isPresent() && !home.isLocked());
  }

  /** What was on the disk is taken up, or has failed. */
  void resumed() {
    resuming = Optional.empty();
    current.expect(false);
  }

  /** Opens nothing: the node is in its swarm, and waits for the unlock key. */
  void awaitKey(NodeIdentity self) {
    becoming = Optional.of(self);
    lock.greet(self);
  }

  CurrentManager current() {
    return current;
  }

  Optional<NodeIdentity> identity() {
    return identity;
  }

  /** For the cluster door: any node of the swarm may show its certificate. */
  Optional<SSLContext> serverTls() {
    return serverTls;
  }

  /** What the cluster door shows; empty while it is closed. */
  Optional<NodeCertificate> shown() {
    return tls.map(ReloadableTls::certificate);
  }

  /** Stays the same while the node is closed to change its role. */
  Optional<ClusterId> swarm() {
    return identity.or(() -> becoming).or(() -> resuming).map(NodeIdentity::clusterId);
  }

  /** For connections to other managers. */
  Optional<SSLContext> clientTls() {
    return clientTls;
  }

  /**
   * Opens all that the identity asks for, after closing what is open; on failure nothing stays so.
   *
   * @throws RuntimeException whose message is one line for people
   */
  void open(NodeIdentity opened) {
    open(opened, true);
  }

  /** Opens the doors only: this manager must not take part in its log, and says why. */
  void openSuperseded(NodeIdentity opened, String why) {
    open(opened, false);
    status.failed(new IllegalStateException(why));
  }

  /** Opens the cluster port only, which tells the other managers that the log is set aside. */
  void awaitLog(NodeIdentity opened, String why) {
    openSuperseded(opened, why);
    awaitsLog = true;
  }

  boolean awaitsLog() {
    return awaitsLog;
  }

  /** Closes the log, and says why; nothing on a node that has left meanwhile. */
  void superseded(String why) {
    if (home.identity().isPresent()) {
      closeLog();
      status.failed(new IllegalStateException(why));
    }
  }

  private void open(NodeIdentity opened, boolean withLog) {
    closePartsToBecome(opened);
    try {
      identity = Optional.of(opened);
      becoming = Optional.empty();
      ReloadableTls held = heldTls();
      tls = Optional.of(held);
      serverTls = Optional.of(held.context(PeerRule.MEMBER, EndedRule.ANYBODY));
      clientTls = Optional.of(held.context(PeerRule.MANAGER));
      if (!ForceNewCluster.isUnfinished(opened)) {
        openDoor(opened);
      }
      if (withLog && opened.seat().isPresent()) {
        HistoryLine line = new HistoryLine(opened.clusterId(), opened.epoch());
        // A swarm that was made anew from older data has used its indexes before.
        events.opening(opened.clusterId() + "/" + opened.epoch().count());
        EventFeed told = new EventFeed(events, opened.nodeId(), opened.seat().get().raftId());
        Watcher watcher = new Watcher(history.feed(line), told);
        current.opened(
            ManagerStart.open(home, opened, logTls(held), acceptCut, watcher),
            ForceNewCluster.isUnfinished(opened));
        told.logIsOpen();
      }
      status.forgetError();
      // On a full disk the log may have stopped already.
      current.group().flatMap(group -> group.status().failure()).ifPresent(status::stopped);
      done(Step.OPENED);
    } catch (RuntimeException e) {
      closePartsToBecome(opened); // it is in its swarm all the same
      throw e;
    }
  }

  /** For the log's connections, both ways. */
  private SSLContext logTls(ReloadableTls held) {
    return held.logContext(
        PeerRule.MANAGER.and(
            peer ->
                current.keepsOutOfLog(peer.nodeId())
                    ? Optional.of("node " + peer.nodeId() + " is not a manager any more")
                    : Optional.empty()),
        shown -> !isOwn(shown) && known.keepsOutOfLog(shown, current.leaderNode().isPresent()));
  }

  /** Opens the cluster door of a swarm that was made anew: from now on others may hear of it. */
  void letIn() {
    identity.ifPresent(this::openDoor);
    current.certain();
  }

  private void openDoor(NodeIdentity opened) {
    InetSocketAddress listen = Addressing.socketAddress(opened.listeners().listen());
    try {
      gate.get().openCluster(listen).toCompletableFuture().get(DOOR_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while opening " + listen, e);
    } catch (Exception e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IllegalStateException(String.valueOf(cause.getMessage()), cause);
    }
  }

  /** Keeps on disk where the managers are, as the newest state says it. */
  private void followRoster() {
    Optional<Roster> known = current.known().map(Roster::of);
    if (known.isPresent() && identity.isPresent()) {
      current.group().ifPresent(group -> group.updateManagers(known.get().raftAddresses()));
      known.get().changed(identity.get()).ifPresent(this::replaced);
    }
  }

  /** The steps after the certificate are done. */
  void settled(NodeIdentity now) {
    home.save(now.withStage(Stage.MEMBER));
    identity = home.identity();
    done(Step.SETTLED);
  }

  /** From the next handshake on this certificate is shown; connections that stand go on. */
  void renewed(NodeIdentity next, NodeCredentials credentials) {
    home.replace(next, credentials);
    identity = identity.isPresent() ? home.identity() : identity;
    tls.ifPresent(held -> held.replace(NodeCertificate.of(credentials)));
    // Another context, so that no connection with the former certificate is used again.
    clientTls = tls.map(held -> held.context(PeerRule.MANAGER));
  }

  void replaced(NodeIdentity now) {
    home.save(now);
    identity = home.identity();
  }

  /** Those epochs of the swarm are not this node's, whatever it hears of them. */
  void notOurs(List<Epoch> others) {
    home.identity()
        .filter(now -> now.stage() != Stage.LEAVING)
        .ifPresent(now -> home.save(now.withNotOurs(others)));
    identity = identity.isPresent() ? home.identity() : identity;
  }

  private void closeLog() {
    current.close();
    known.told(ClusterState.empty());
  }

  /** Polls the disk. A log that has stopped for lack of space is closed, with backoff. */
  void closeIfOutOfSpace() {
    if (space.poll()) {
      identity.ifPresent(this::closePartsToBecome);
    }
  }

  void closeParts() {
    closeParts(Optional.empty());
  }

  /** Closes all and stays in the swarm: the same node is to be opened as this. */
  void closePartsToBecome(NodeIdentity next) {
    closeParts(Optional.of(next));
  }

  private void closeParts(Optional<NodeIdentity> next) {
    becoming = next;
    awaitsLog = false;
    lock.close();
    closeLog();
    if (next.flatMap(NodeIdentity::seat).isEmpty()) {
      events.retired();
    }
    gate.get().closeCluster();
    tls = Optional.empty();
    serverTls = Optional.empty();
    clientTls = Optional.empty();
    identity = Optional.empty();
  }

  LocalSwarm local() {
    return lock.shown(status.describe(becoming.or(() -> identity).or(() -> resuming), current))
        .withWarnings(space.warnings());
  }

  @Override
  public void close() {
    lock.fetches().allDelivered();
    lock.follow(); // what came in the last moment

    closeParts();
    probes.close();
  }

  private final class Watcher implements ManagerRuntime.Watcher {
    private final HistoryFeed feed;
    private final EventFeed told;

    Watcher(HistoryFeed feed, EventFeed told) {
      this.told = told;
      this.feed = feed;
    }

    @Override
    public void leadershipChanged() {
      current.leadershipChanged();
    }

    @Override
    public void applied(Applied entry) {
      known.told(entry.state());
      feed.applied(entry);
      told.applied(entry);
      if (entry.events().stream().anyMatch(event -> event.ref().kind() == ObjectKind.CLUSTER)) {
        followLock();
      }
      List<ClusterEvent> ofNodes =
          entry.events().stream().filter(event -> event.ref().kind() == ObjectKind.NODE).toList();
      if (ofNodes.stream().anyMatch(this::removesThisNode)) {
        thread.execute(() -> superseded(EpochRule.REMOVED));
      } else if (!ofNodes.isEmpty()) {
        current.checkRoles();
        thread.execute(NodeRuntime.this::followRoster);
        current.leadershipChanged(); // a leader is known with its address only
      }
    }

    private boolean removesThisNode(ClusterEvent event) {
      return event.after().isEmpty()
          && identity.filter(self -> self.nodeId().value().equals(event.ref().key())).isPresent();
    }

    @Override
    public void restored(ClusterState state) {
      known.told(state);
      feed.restored(state);
      told.restored(state);
      followLock();
    }

    private void followLock() {
      try {
        thread.execute(lock::follow);
      } catch (RejectedExecutionException e) {
        // The process ends, and follows once more as it does.
      }
    }

    @Override
    public void probe(List<ProbeRequest> requests, Consumer<ProbeResult> result) {
      identity.ifPresent(
          self -> {
            probes.probe(self, requests, result);
            for (ProbeRequest request : requests) {
              current
                  .known()
                  .flatMap(state -> Roster.manager(state, request.node()))
                  .ifPresent(manager -> probes.listen(self, manager, request, result));
            }
          });
    }

    @Override
    public void stopped(String why) {
      status.stopped(why);
      current.leadershipChanged();
    }
  }
}
