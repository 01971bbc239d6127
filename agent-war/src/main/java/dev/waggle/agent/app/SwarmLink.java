package dev.waggle.agent.app;

import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.managerlink.ManagerFailure;
import dev.waggle.agent.adapter.managerlink.ManagerSession;
import dev.waggle.agent.adapter.store.LocalTaskStore;
import dev.waggle.agent.app.Membership.Member;
import dev.waggle.agent.core.assign.AssignmentReducer;
import dev.waggle.agent.core.node.EpochFollower;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.session.StatusReporter;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.node.AssignedRole;
import dev.waggle.node.Threads;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.SecretValue;
import dev.waggle.protocol.StopNotice;
import dev.waggle.protocol.TaskStatusUpdate;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkTable;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The loop's side of the manager session. It publishes the state that the session's threads read,
 * and receives their events through {@link SessionMailbox}. Methods run on the loop's thread unless
 * noted otherwise.
 */
final class SwarmLink implements AutoCloseable {
  private static final Logger LOG = System.getLogger(SwarmLink.class.getName());

  /** The timeout of the stop notice, the node's last report. It allows for a leader election. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(8);

  /** How long the stop notice of a leaving node may delay stopping its tasks. */
  private static final Duration FIRST_LEAVE_WAIT = Duration.ofSeconds(1);

  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(30);

  /** The leader dates a sample by its arrival, so one that has waited longer is dropped. */
  private static final long MAX_SAMPLE_AGE_MILLIS = UsageReport.PERIOD.toMillis() / 2;

  private static final String MANAGERS = "the list of managers";
  private static final String PROBE = "the probe address";

  private final LocalTaskStore store;
  private final Executor loop;
  private final Listener listener;
  private final RandomGenerator random;
  private final PendingWrites files = new PendingWrites();
  private final AtomicReference<Optional<Sample>> pendingSample =
      new AtomicReference<>(Optional.empty());
  private volatile Optional<ManagerSession> session = Optional.empty();
  private Optional<ManagerSession> leavingSession = Optional.empty();
  private Optional<SessionMailbox> sessionMailbox = Optional.empty();
  private volatile Optional<ManagerClient> managers = Optional.empty();
  private volatile Optional<ManagerClient.Session> current = Optional.empty();
  private Optional<Hello> sentHello = Optional.empty();
  private Optional<String> probe = Optional.empty();
  private StatusReporter reporter = new StatusReporter();
  private boolean lazyConfirms;
  private volatile Optional<Hello> hello = Optional.empty();
  private volatile EpochFollower.EpochFilter follows = EpochFollower.EpochFilter.ANY;
  private volatile Heartbeat heartbeat =
      new Heartbeat(0, Optional.empty(), Optional.empty(), List.of());
  private volatile List<ManagerAddress> managerList = List.of();
  private List<ManagerAddress> managersBeforeSession = List.of();
  private volatile Optional<Fence> highestFence = Optional.empty();
  private volatile Optional<ManagerAddress> ownManager = Optional.empty();

  private record Sample(UsageReport report, long atMillis) {}

  /** Receives the managers' messages. Called on the loop's thread. */
  interface Listener {
    void sessionOpened();

    void onMessage(ManagerMessage message);

    /** Called when a manager of a restored swarm, which has a later epoch, refuses the session. */
    void refusedByLaterEpoch(long epoch, ManagerAddress by);

    /** The managers say that this node is no longer part of the swarm. */
    void onRemoved();

    void onAcknowledged(List<TaskStatusUpdate> statuses);

    /** Callable from any thread. */
    long nowMillis();

    /** The network table that the node has; any thread. */
    default NetworkTable heldTable() {
      return NetworkTable.EMPTY;
    }
  }

  SwarmLink(LocalTaskStore store, Executor loop, Listener listener, RandomGenerator random) {
    this.store = store;
    this.loop = loop;
    this.listener = listener;
    this.random = random;
  }

  StatusReporter reporter() {
    return reporter;
  }

  boolean hasSession() {
    return current.isPresent();
  }

  /** Starts a session as this member, or keeps the current one if the client is unchanged. */
  void connect(Member member, ManagerClient client) {
    List<ManagerAddress> remembered = rememberedManagers();
    Set<ManagerAddress> all = new LinkedHashSet<>();
    // Skip managers from before a restore: one that runs again would offer a useless session.
    if (remembered.isEmpty() || !isOutdated(member.identity())) {
      all.addAll(member.identity().managers());
    }
    all.addAll(remembered);
    managerList = List.copyOf(all);
    ownManager =
        member
            .identity()
            .raftMember()
            .map(_ ->
                new ManagerAddress(
                    member.identity().nodeId(), member.identity().listeners().localAddress()));
    if (managers.filter(m -> m == client).isPresent() && session.isPresent()) {
      return;
    }
    close();
    leavingSession.ifPresent(ManagerSession::close);
    leavingSession = Optional.empty();
    SessionMailbox mailbox = new SessionMailbox(this, loop);
    ManagerSession fresh = new ManagerSession(client, mailbox, random);
    managers = Optional.of(client);
    sessionMailbox = Optional.of(mailbox);
    session = Optional.of(fresh);
    fresh.start();
  }

  /** Whether a worker's identity predates a swarm restore. Only its next renewal updates it. */
  private boolean isOutdated(NodeIdentity identity) {
    return identity.raftMember().isEmpty()
        && store
            .fence()
            .filter(held ->
                held.swarm().equals(identity.clusterId())
                    && held.epoch() > identity.epoch().count())
            .isPresent();
  }

  private List<ManagerAddress> rememberedManagers() {
    try {
      return store.managers();
    } catch (UncheckedIOException e) {
      LOG.log(
          Level.WARNING,
          "cannot read the saved list of managers; using the list from the join: {0}",
          e.getMessage());
      return List.of();
    }
  }

  /**
   * Ends the session and forgets the swarm. Notifies the managers, so that they replace the tasks
   * at once. Without a leader it retries in the background, until a timeout or the next join.
   */
  void leave() {
    boolean notifies = hasOtherManager();
    Optional<ManagerSession> oldSession = detach();
    if (notifies
        && oldSession
            .filter(s -> !s.sendStopNotice(StopNotice.LEAVING, FIRST_LEAVE_WAIT))
            .isPresent()) {
      leavingSession = oldSession;
      oldSession.ifPresent(SwarmLink::leaveInBackground);
    } else {
      oldSession.ifPresent(ManagerSession::close);
    }
    hello = Optional.empty();
    managerList = List.of();
    ownManager = Optional.empty();
    remember(Optional.empty());
    probe = Optional.empty();
    files.write(PROBE, store::forgetProbe);
    files.write(MANAGERS, () -> store.putManagers(List.of()));
  }

  private static void leaveInBackground(ManagerSession oldSession) {
    Threads.daemon(
            "waggle-agent-farewell",
            () -> {
              oldSession.sendStopNotice(StopNotice.LEAVING, LEAVE_TIMEOUT);
              oldSession.close();
            })
        .start();
  }

  /** Tells the managers that this process stops and will be back, and ends the session. */
  void stop() {
    boolean notifies = hasOtherManager();
    Optional<ManagerSession> ended = detach();
    if (notifies) {
      ended.ifPresent(s -> s.sendStopNotice(StopNotice.STOPPING, STOP_TIMEOUT));
    }
    ended.ifPresent(ManagerSession::close);
  }

  private boolean hasOtherManager() {
    Optional<NodeId> self = hello.map(Hello::nodeId);
    return managerList.stream().anyMatch(manager -> !self.equals(Optional.of(manager.nodeId())));
  }

  /** Ends the session without a stop notice. The managers notice the missing heartbeats. */
  @Override
  public void close() {
    detach().ifPresent(ManagerSession::close);
  }

  /** Stops event delivery and returns the session, which the caller must close. */
  private Optional<ManagerSession> detach() {
    Optional<ManagerSession> ended = session;
    sessionMailbox.ifPresent(SessionMailbox::close);
    managers.ifPresent(client -> client.acceptCallsFrom(List.of()));
    session = Optional.empty();
    sessionMailbox = Optional.empty();
    managers = Optional.empty();
    current = Optional.empty();
    reporter = new StatusReporter();
    return ended;
  }

  void setHighestFence(Optional<Fence> fence) {
    highestFence = fence;
  }

  /** Whether a message is neither from a deposed leader nor from a refused restore; any thread. */
  boolean isCurrent(Fence from) {
    return AssignmentReducer.isAdmitted(highestFence, from) && !isRefused(from);
  }

  private boolean isRefused(Fence from) {
    return hello.filter(self -> store.hasRefused(self.nodeId(), from.epoch())).isPresent();
  }

  /** Sets the hello and heartbeat that the session's threads send from now on. */
  void publish(Optional<Hello> newHello, Heartbeat next) {
    hello = newHello;
    boolean isUrgent =
        !urgentPart(next).equals(urgentPart(heartbeat))
            || !next.faults().equals(heartbeat.faults())
            || next.pulls().isPresent() && !next.pulls().equals(heartbeat.pulls())
            || next.volumes().isPresent() && !next.volumes().equals(heartbeat.volumes());
    boolean confirms = !appliedIndex(next).equals(appliedIndex(heartbeat));
    // Send an image query early, because it may expire before a long heartbeat period ends.
    boolean hasImageQuery = next.images().isPresent() && !next.images().equals(heartbeat.images());
    heartbeat = next;
    if (isUrgent) {
      session.ifPresent(
          ManagerSession::heartbeatEarly); // stopping a task elsewhere may depend on it
    } else if (confirms || hasImageQuery) {
      session.ifPresent(ManagerSession::heartbeatSoon);
    }
    if (current.isPresent() && !newHello.equals(sentHello)) {
      resync(); // only a new session carries the changed node description
    }
  }

  /** Omits the applied index in a large swarm, so that a new table causes no heartbeat storm. */
  private Optional<NetworkReport> urgentPart(Heartbeat next) {
    return next.network().map(report -> lazyConfirms ? report.withApplied(0) : report);
  }

  private static Optional<Long> appliedIndex(Heartbeat next) {
    return next.network().map(NetworkReport::applied);
  }

  void follows(EpochFollower.EpochFilter from) {
    follows = from;
  }

  /** Callable from any thread. */
  EpochFollower.EpochFilter follows() {
    return follows;
  }

  /** Ends the session, and forgets the managers that it has named. */
  void reject() {
    remember(managersBeforeSession);
    updateCallers();
    resync();
  }

  /** Ends the session, and knows only this manager from now on. */
  void switchTo(ManagerAddress manager) {
    remember(List.of(manager));
    updateCallers();
    resync();
  }

  /** Reopens the session, because a message was lost or the node's description has changed. */
  void resync() {
    current.ifPresent(open -> session.ifPresent(s -> s.end(open)));
    clearSession();
  }

  /** When {@link #report} has something to send; empty while nothing is to be sent. */
  OptionalLong nextReportMillis(NodeTasks tasks) {
    return reporter.dueMillis(tasks.outbox());
  }

  /** Sends pending statuses, one report at a time, and retries failed file writes. */
  void report(NodeTasks tasks) {
    files.retry(listener.nowMillis());
    reporter.next(tasks, listener.nowMillis()).ifPresent(this::send);
  }

  private void send(Statuses sent) {
    SessionMailbox answers = sessionMailbox.orElseThrow();
    session
        .orElseThrow()
        .report(sent, committed -> answers.post(() -> onReportResult(sent, committed)));
  }

  private void onReportResult(Statuses sent, boolean committed) {
    reporter.onResult(sent, committed, listener.nowMillis());
    if (committed) {
      listener.onAcknowledged(sent.updates());
    }
  }

  /** Fetches a secret's value from the leader. Blocks, so never call it on the loop's thread. */
  SecretValue secretValue(SecretValue.Wanted wanted) {
    try {
      return current
          .flatMap(open -> managers.map(client -> client.secretValue(open.route(), wanted)))
          .orElse(SecretValue.NO_LEADER);
    } catch (ManagerFailure e) {
      return SecretValue.retryLater("cannot ask the leader: " + e.getMessage());
    }
  }

  /** Returns the current hello message; any thread. */
  Optional<Hello> hello() {
    return hello;
  }

  /** Callable from any thread. */
  NetworkTable heldTable() {
    return listener.heldTable();
  }

  /** Sends the sample within a second, however long the heartbeat period is; any thread. */
  void sendUsage(UsageReport report) {
    pendingSample.set(Optional.of(new Sample(report, listener.nowMillis())));
    session.ifPresent(ManagerSession::heartbeatSoon);
  }

  /** Returns the next heartbeat and consumes the pending usage sample; any thread. */
  Heartbeat takeHeartbeat() {
    return heartbeat.withUsage(
        pendingSample
            .getAndSet(Optional.empty())
            .filter(sample -> listener.nowMillis() - sample.atMillis() <= MAX_SAMPLE_AGE_MILLIS)
            .map(Sample::report));
  }

  /** Returns the heartbeat without a usage sample; any thread. */
  Heartbeat heartbeat() {
    return heartbeat;
  }

  /**
   * Returns the known managers in order of preference; any thread. This node's own manager gets its
   * local address, because the advertised one may be unreachable from here.
   */
  List<ManagerAddress> knownManagers() {
    Optional<ManagerAddress> restored =
        hello.flatMap(self -> store.restoredManager(self.nodeId(), highestFence));
    return Stream.concat(followedManagers().stream(), restored.stream()).distinct().toList();
  }

  /** Excludes a restored manager that is not followed yet: it must not reach the containers. */
  private List<ManagerAddress> followedManagers() {
    Optional<ManagerAddress> here = ownManager;
    return managerList.stream()
        .map(manager -> here.filter(self -> self.nodeId().equals(manager.nodeId())).orElse(manager))
        .toList();
  }

  void onOpened(
      ManagerClient.Session open, ManagerMessage.SessionStarted started, Optional<Hello> sent) {
    LOG.log(
        Level.INFO,
        "session {0} with manager {1} at {2}",
        open.id(),
        open.route().manager().nodeId(),
        open.route().manager().addr());
    current = Optional.of(open);
    sentHello = sent;
    reporter.onSessionOpened(listener.nowMillis());
    managersBeforeSession = managerList;
    remember(started.managers());
    sent.ifPresent(this::saveProbeAddress);
    saveKeyRefused(false);
    updateCallers();
    listener.sessionOpened();
  }

  void onMessage(ManagerClient.Session from, ManagerMessage message) {
    if (!current.equals(Optional.of(from))) {
      return;
    }
    if (message instanceof ManagerMessage.Networks table) {
      lazyConfirms = table.unhurried();
    }
    if (message instanceof ManagerMessage.ManagersChanged changed) {
      remember(changed.managers());
      updateCallers();
    } else if (message instanceof ManagerMessage.RoleAssigned assigned) {
      remember(
          Optional.of(new AssignedRole(AssignedRole.FORMAT, assigned.role(), assigned.trust())));
    } else {
      listener.onMessage(message);
    }
  }

  void onEnded(ManagerClient.Session ended, String why) {
    if (current.equals(Optional.of(ended))) {
      LOG.log(Level.INFO, "session {0} closed: {1}", ended.id(), why);
      clearSession();
    }
  }

  private void updateCallers() {
    managers.ifPresent(client -> client.acceptCallsFrom(followedManagers()));
  }

  private void clearSession() {
    current = Optional.empty();
    reporter.onSessionEnded();
  }

  void refusedByLaterEpoch(long epoch, ManagerAddress by) {
    listener.refusedByLaterEpoch(epoch, by);
  }

  void onRemoved() {
    listener.onRemoved();
  }

  /** Saved for {@code docker info}, which this node's manager WAR answers. */
  void saveRemoval(NodeId self) {
    files.write("that this node was removed", () -> store.putRemoval(self));
  }

  /** Saved for {@code docker info}, which this node's manager WAR answers. */
  void saveKeyRefused(boolean refused) {
    Optional<NodeId> self = hello.map(Hello::nodeId);
    files.write(
        "whether this node's key is refused",
        () -> self.ifPresent(refused ? store::putUnlisted : store::forgetUnlisted));
  }

  /** Saved only once a session is open. Until then the managers probe the old process's port. */
  private void saveProbeAddress(Hello sent) {
    if (!sent.probeAddress().equals(probe)) {
      probe = sent.probeAddress();
      probe.ifPresent(address -> files.write(PROBE, () -> store.putProbe(sent.nodeId(), address)));
    }
  }

  private void remember(Optional<AssignedRole> role) {
    files.write("the role of this node", () -> store.putRole(role));
  }

  private void remember(List<ManagerAddress> managersNow) {
    if (!managersNow.isEmpty() && !managersNow.equals(managerList)) {
      managerList = List.copyOf(managersNow);
      files.write(MANAGERS, () -> store.putManagers(managersNow));
    }
  }
}
