package dev.waggle.agent.app;

import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.managerlink.ManagerFailure;
import dev.waggle.agent.adapter.managerlink.ManagerSession;
import dev.waggle.agent.adapter.store.LocalTaskStore;
import dev.waggle.agent.app.Membership.Member;
import dev.waggle.agent.core.assign.AssignmentReducer;
import dev.waggle.agent.core.node.EpochSteering;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.session.StatusReporter;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.node.AssignedRole;
import dev.waggle.node.Threads;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.Farewell;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.SecretValue;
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

  /** The timeout of the farewell, the node's last report. It allows for a leader election. */
  private static final Duration STOPPING = Duration.ofSeconds(8);

  /** How long the farewell of a leaving node may delay stopping its tasks. */
  private static final Duration FIRST_LEAVE_WAIT = Duration.ofSeconds(1);

  private static final Duration LEAVING = Duration.ofSeconds(30);

  /** The leader dates a sample by its arrival, so one that has waited longer is dropped. */
  private static final long FRESH_MILLIS = UsageReport.PERIOD.toMillis() / 2;

  private static final String MANAGERS = "the list of managers";
  private static final String PROBE = "the probe address";

  private final LocalTaskStore store;
  private final Executor loop;
  private final Listener listener;
  private final RandomGenerator random;
  private final PendingWrites files = new PendingWrites();
  private final AtomicReference<Optional<Sample>> unsent = new AtomicReference<>(Optional.empty());
  private volatile Optional<ManagerSession> session = Optional.empty();
  private Optional<ManagerSession> leaving = Optional.empty();
  private Optional<SessionMailbox> mail = Optional.empty();
  private volatile Optional<ManagerClient> managers = Optional.empty();
  private volatile Optional<ManagerClient.Session> current = Optional.empty();
  private Optional<Hello> introduced = Optional.empty();
  private Optional<String> probe = Optional.empty();
  private StatusReporter reporter = new StatusReporter();
  private boolean unhurried;
  private volatile Optional<Hello> hello = Optional.empty();
  private volatile EpochSteering.Follows follows = EpochSteering.Follows.ANY;
  private volatile Heartbeat heartbeat =
      new Heartbeat(0, Optional.empty(), Optional.empty(), List.of());
  private volatile List<ManagerAddress> known = List.of();
  private List<ManagerAddress> knownBeforeSession = List.of();
  private volatile Optional<Fence> highest = Optional.empty();
  private volatile Optional<ManagerAddress> own = Optional.empty();

  private record Sample(UsageReport report, long atMillis) {}

  /** Receives the managers' messages. Called on the loop's thread. */
  interface Listener {
    void sessionOpened();

    void onMessage(ManagerMessage message);

    /** Called when a manager of a restored swarm, which has a later epoch, refuses the session. */
    void refusedByLaterEpoch(long epoch, ManagerAddress by);

    /** The managers say that this node is no longer part of the swarm. */
    void removed();

    void acknowledged(List<TaskStatusUpdate> statuses);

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
  void follow(Member member, ManagerClient reached) {
    List<ManagerAddress> remembered = rememberedManagers();
    Set<ManagerAddress> all = new LinkedHashSet<>();
    // Skip managers from before a restore: one that runs again would offer a useless session.
    if (remembered.isEmpty() || !isOutdated(member.identity())) {
      all.addAll(member.identity().managers());
    }
    all.addAll(remembered);
    known = List.copyOf(all);
    own =
        member
            .identity()
            .seat()
            .map(
                seat ->
                    new ManagerAddress(
                        member.identity().nodeId(), member.identity().listeners().localAddress()));
    if (managers.filter(m -> m == reached).isPresent() && session.isPresent()) {
      return;
    }
    close();
    leaving.ifPresent(ManagerSession::close);
    leaving = Optional.empty();
    SessionMailbox mailbox = new SessionMailbox(this, loop);
    ManagerSession fresh = new ManagerSession(reached, mailbox, random);
    managers = Optional.of(reached);
    mail = Optional.of(mailbox);
    session = Optional.of(fresh);
    fresh.start();
  }

  /** Whether a worker's identity predates a swarm restore. Only its next renewal updates it. */
  private boolean isOutdated(NodeIdentity identity) {
    return identity.seat().isEmpty()
        && store
            .fence()
            .filter(
                held ->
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
    Optional<ManagerSession> left = detached();
    if (notifies && left.filter(s -> !s.farewell(Farewell.LEAVING, FIRST_LEAVE_WAIT)).isPresent()) {
      leaving = left;
      left.ifPresent(SwarmLink::goOnLeaving);
    } else {
      left.ifPresent(ManagerSession::close);
    }
    hello = Optional.empty();
    known = List.of();
    own = Optional.empty();
    remember(Optional.empty());
    probe = Optional.empty();
    files.write(PROBE, store::forgetProbe);
    files.write(MANAGERS, () -> store.putManagers(List.of()));
  }

  private static void goOnLeaving(ManagerSession left) {
    Threads.daemon(
            "waggle-agent-farewell",
            () -> {
              left.farewell(Farewell.LEAVING, LEAVING);
              left.close();
            })
        .start();
  }

  /** Tells the managers that this process stops and will be back, and ends the session. */
  void stop() {
    boolean notifies = hasOtherManager();
    Optional<ManagerSession> ended = detached();
    if (notifies) {
      ended.ifPresent(s -> s.farewell(Farewell.STOPPING, STOPPING));
    }
    ended.ifPresent(ManagerSession::close);
  }

  private boolean hasOtherManager() {
    Optional<NodeId> self = hello.map(Hello::nodeId);
    return known.stream().anyMatch(manager -> !self.equals(Optional.of(manager.nodeId())));
  }

  /** Ends the session without a farewell. The managers notice the missing heartbeats. */
  @Override
  public void close() {
    detached().ifPresent(ManagerSession::close);
  }

  /** Stops event delivery and returns the session, which the caller must close. */
  private Optional<ManagerSession> detached() {
    Optional<ManagerSession> ended = session;
    mail.ifPresent(SessionMailbox::close);
    managers.ifPresent(reached -> reached.standBy(List.of()));
    session = Optional.empty();
    mail = Optional.empty();
    managers = Optional.empty();
    current = Optional.empty();
    reporter = new StatusReporter();
    return ended;
  }

  void setHighestFence(Optional<Fence> fence) {
    highest = fence;
  }

  /** Whether a message is neither from a deposed leader nor from a refused restore; any thread. */
  boolean isCurrent(Optional<Fence> from) {
    return from.map(
            offered -> AssignmentReducer.isAdmitted(highest, offered) && !isRefused(offered))
        .orElse(true);
  }

  private boolean isRefused(Fence from) {
    return hello.filter(self -> store.hasRefused(self.nodeId(), from.epoch())).isPresent();
  }

  /** Sets the hello and heartbeat that the session's threads send from now on. */
  void publish(Optional<Hello> introduction, Heartbeat beat) {
    hello = introduction;
    boolean awaited =
        !urgent(beat).equals(urgent(heartbeat))
            || !beat.faults().equals(heartbeat.faults())
            || beat.volumes().isPresent() && !beat.volumes().equals(heartbeat.volumes());
    boolean confirms = !applied(beat).equals(applied(heartbeat));
    // Send an image query early, because it may expire before a long heartbeat period ends.
    boolean asks = beat.images().isPresent() && !beat.images().equals(heartbeat.images());
    heartbeat = beat;
    if (awaited) {
      session.ifPresent(ManagerSession::hurry); // stopping a task elsewhere may depend on it
    } else if (confirms || asks) {
      session.ifPresent(ManagerSession::confirm);
    }
    if (current.isPresent() && !introduction.equals(introduced)) {
      resync(); // only a new session carries the changed node description
    }
  }

  /** Omits the applied index in a large swarm, so that a new table causes no heartbeat storm. */
  private Optional<NetworkReport> urgent(Heartbeat beat) {
    return beat.network().map(report -> unhurried ? report.withApplied(0) : report);
  }

  private static Optional<Long> applied(Heartbeat beat) {
    return beat.network().map(NetworkReport::applied);
  }

  void follows(EpochSteering.Follows from) {
    follows = from;
  }

  /** Callable from any thread. */
  EpochSteering.Follows follows() {
    return follows;
  }

  /** Ends the session, and forgets the managers that it has named. */
  void reject() {
    remember(knownBeforeSession);
    standBy();
    resync();
  }

  /** Ends the session, and knows only this manager from now on. */
  void turnTo(ManagerAddress manager) {
    remember(List.of(manager));
    standBy();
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
    SessionMailbox answers = mail.orElseThrow();
    session.orElseThrow().report(sent, taken -> answers.post(() -> reported(sent, taken)));
  }

  private void reported(Statuses sent, boolean taken) {
    reporter.answered(sent, taken, listener.nowMillis());
    if (taken) {
      listener.acknowledged(sent.updates());
    }
  }

  /** Fetches a secret's value from the leader. Blocks, so never call it on the loop's thread. */
  SecretValue secretValue(SecretValue.Wanted wanted) {
    try {
      return current
          .flatMap(open -> managers.map(reached -> reached.secretValue(open.route(), wanted)))
          .orElse(SecretValue.NO_LEADER);
    } catch (ManagerFailure e) {
      return SecretValue.later("cannot ask the leader: " + e.getMessage());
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
  void measured(UsageReport report) {
    unsent.set(Optional.of(new Sample(report, listener.nowMillis())));
    session.ifPresent(ManagerSession::confirm);
  }

  /** Returns the next heartbeat and consumes the pending usage sample; any thread. */
  Heartbeat takeHeartbeat() {
    return heartbeat.withUsage(
        unsent
            .getAndSet(Optional.empty())
            .filter(sample -> listener.nowMillis() - sample.atMillis() <= FRESH_MILLIS)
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
        hello.flatMap(self -> store.restoredManager(self.nodeId(), highest));
    return Stream.concat(followedManagers().stream(), restored.stream()).distinct().toList();
  }

  /** Excludes a restored manager that is not followed yet: it must not reach the containers. */
  private List<ManagerAddress> followedManagers() {
    Optional<ManagerAddress> here = own;
    return known.stream()
        .map(manager -> here.filter(self -> self.nodeId().equals(manager.nodeId())).orElse(manager))
        .toList();
  }

  void opened(
      ManagerClient.Session open, ManagerMessage.SessionStarted started, Optional<Hello> sent) {
    LOG.log(
        Level.INFO,
        "session {0} with manager {1} at {2}",
        open.id(),
        open.route().manager().nodeId(),
        open.route().manager().addr());
    current = Optional.of(open);
    introduced = sent;
    reporter.opened(listener.nowMillis());
    knownBeforeSession = known;
    remember(started.managers());
    sent.ifPresent(this::rememberProbe);
    noteUnlisted(false);
    standBy();
    listener.sessionOpened();
  }

  void onMessage(ManagerClient.Session from, ManagerMessage message) {
    if (!current.equals(Optional.of(from))) {
      return;
    }
    if (message instanceof ManagerMessage.Networks table) {
      unhurried = table.unhurried();
    }
    if (message instanceof ManagerMessage.ManagersChanged changed) {
      remember(changed.managers());
      standBy();
    } else if (message instanceof ManagerMessage.RoleAssigned assigned) {
      remember(
          Optional.of(new AssignedRole(AssignedRole.FORMAT, assigned.role(), assigned.trust())));
    } else {
      listener.onMessage(message);
    }
  }

  void ended(ManagerClient.Session ended, String why) {
    if (current.equals(Optional.of(ended))) {
      LOG.log(Level.INFO, "session {0} closed: {1}", ended.id(), why);
      clearSession();
    }
  }

  private void standBy() {
    managers.ifPresent(reached -> reached.standBy(followedManagers()));
  }

  private void clearSession() {
    current = Optional.empty();
    reporter.ended();
  }

  void refusedByLaterEpoch(long epoch, ManagerAddress by) {
    listener.refusedByLaterEpoch(epoch, by);
  }

  void removed() {
    listener.removed();
  }

  /** Saved for {@code docker info}, which this node's manager WAR answers. */
  void noteRemoval(NodeId self) {
    files.write("that this node was removed", () -> store.putRemoval(self));
  }

  /** Saved for {@code docker info}, which this node's manager WAR answers. */
  void noteUnlisted(boolean refused) {
    Optional<NodeId> self = hello.map(Hello::nodeId);
    files.write(
        "whether this node's key is refused",
        () -> self.ifPresent(refused ? store::putUnlisted : store::forgetUnlisted));
  }

  /** Saved only once a session is open. Until then the managers probe the old process's port. */
  private void rememberProbe(Hello sent) {
    if (!sent.probeAddress().equals(probe)) {
      probe = sent.probeAddress();
      probe.ifPresent(address -> files.write(PROBE, () -> store.putProbe(sent.nodeId(), address)));
    }
  }

  private void remember(Optional<AssignedRole> role) {
    files.write("the role of this node", () -> store.putRole(role));
  }

  private void remember(List<ManagerAddress> managersNow) {
    if (!managersNow.isEmpty() && !managersNow.equals(known)) {
      known = List.copyOf(managersNow);
      files.write(MANAGERS, () -> store.putManagers(managersNow));
    }
  }
}
