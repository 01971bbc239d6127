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
import dev.waggle.node.Threads;
import dev.waggle.node.ToldRole;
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
 * The loop's side of the session: what the session's threads ask is published here, what they tell
 * comes over into the loop by {@link SessionMail}. All methods belong to the loop's thread, but for
 * those that say otherwise.
 */
final class SwarmLink implements AutoCloseable {
  private static final Logger LOG = System.getLogger(SwarmLink.class.getName());

  /**
   * So long a process that stops may stay for it: until another leads, if its leader stops, too.
   */
  private static final Duration STOPPING = Duration.ofSeconds(8);

  /** The tasks of a node that leaves wait so long for their stop. */
  private static final Duration SHORTLY = Duration.ofSeconds(1);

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
  private Optional<SessionMail> mail = Optional.empty();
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

  /** Hears what the managers say; on the loop's thread. */
  interface Listener {
    void sessionOpened();

    void told(ManagerMessage message);

    /** A manager of a later epoch of the swarm answers. */
    void refusedByLaterEpoch(long epoch, ManagerAddress by);

    /** The managers say that this node is no longer part of the swarm. */
    void removed();

    void acknowledged(List<TaskStatusUpdate> statuses);

    /** Any thread. */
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

  /** Begins to keep a session as this member, or goes on with it. */
  void follow(Member member, ManagerClient reached) {
    List<ManagerAddress> remembered = rememberedManagers();
    Set<ManagerAddress> all = new LinkedHashSet<>();
    // A manager of an earlier epoch that runs again would keep this node in a useless session.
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
                        member.identity().nodeId(), member.identity().listeners().fromHere()));
    if (managers.filter(m -> m == reached).isPresent() && session.isPresent()) {
      return;
    }
    close();
    leaving.ifPresent(ManagerSession::close);
    leaving = Optional.empty();
    SessionMail told = new SessionMail(this, loop);
    ManagerSession fresh = new ManagerSession(reached, told, random);
    managers = Optional.of(reached);
    mail = Optional.of(told);
    session = Optional.of(fresh);
    fresh.start();
  }

  /** A worker's identity keeps its epoch and managers until the next renewal. */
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
   * Ends the session and forgets the swarm. The managers are told, so that what ran here runs
   * elsewhere at once; where nobody leads now, they are told until the node is in another swarm.
   */
  void leave() {
    boolean told = isHeardElsewhere();
    Optional<ManagerSession> left = detached();
    if (told && left.filter(s -> !s.farewell(Farewell.LEAVING, SHORTLY)).isPresent()) {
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
    boolean told = isHeardElsewhere();
    Optional<ManagerSession> ended = detached();
    if (told) {
      ended.ifPresent(s -> s.farewell(Farewell.STOPPING, STOPPING));
    }
    ended.ifPresent(ManagerSession::close);
  }

  /** Whether there is a manager that stays when this node goes. */
  private boolean isHeardElsewhere() {
    Optional<NodeId> self = hello.map(Hello::nodeId);
    return known.stream().anyMatch(manager -> !self.equals(Optional.of(manager.nodeId())));
  }

  /** Ends the session without a word; the managers will miss its heartbeats. */
  @Override
  public void close() {
    detached().ifPresent(ManagerSession::close);
  }

  /** The session, from which nothing is delivered any more; it is still to be closed. */
  private Optional<ManagerSession> detached() {
    Optional<ManagerSession> ended = session;
    mail.ifPresent(SessionMail::close);
    managers.ifPresent(reached -> reached.standBy(List.of()));
    session = Optional.empty();
    mail = Optional.empty();
    managers = Optional.empty();
    current = Optional.empty();
    reporter = new StatusReporter();
    return ended;
  }

  /** The highest fence that was taken. */
  void holds(Optional<Fence> fence) {
    highest = fence;
  }

  /** Whether word from there counts; any thread. */
  boolean isHeard(Optional<Fence> from) {
    return from.map(
            offered -> AssignmentReducer.isAdmitted(highest, offered) && !isRefused(offered))
        .orElse(true);
  }

  private boolean isRefused(Fence from) {
    return hello.filter(self -> store.hasRefused(self.nodeId(), from.epoch())).isPresent();
  }

  /** What the session's threads say of this node from now on. */
  void publish(Optional<Hello> introduction, Heartbeat beat) {
    hello = introduction;
    boolean awaited =
        !urgent(beat).equals(urgent(heartbeat))
            || !beat.faults().equals(heartbeat.faults())
            || beat.volumes().isPresent() && !beat.volumes().equals(heartbeat.volumes());
    boolean confirms = !applied(beat).equals(applied(heartbeat));
    // A question expires, perhaps sooner than a long heartbeat period.
    boolean asks = beat.images().isPresent() && !beat.images().equals(heartbeat.images());
    heartbeat = beat;
    if (awaited) {
      session.ifPresent(ManagerSession::hurry); // a task elsewhere may wait for it to stop
    } else if (confirms || asks) {
      session.ifPresent(ManagerSession::confirm);
    }
    if (current.isPresent() && !introduction.equals(introduced)) {
      resync(); // what is described has changed: the managers are told by a new session
    }
  }

  /** In a large swarm a change of the table must not cost the leader a heartbeat of each node. */
  private Optional<NetworkReport> urgent(Heartbeat beat) {
    return beat.network().map(report -> unhurried ? report.withApplied(0) : report);
  }

  private static Optional<Long> applied(Heartbeat beat) {
    return beat.network().map(NetworkReport::applied);
  }

  void follows(EpochSteering.Follows from) {
    follows = from;
  }

  /** Any thread. */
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

  /** Opens a new session: a message is missing, or something new is to be told. */
  void resync() {
    current.ifPresent(open -> session.ifPresent(s -> s.end(open)));
    over();
  }

  /** When {@link #report} has something to send; empty while nothing is to be sent. */
  OptionalLong nextReportMillis(NodeTasks tasks) {
    return reporter.dueMillis(tasks.outbox());
  }

  /** Sends what is to be told, one report at a time, and saves what is not saved yet. */
  void report(NodeTasks tasks) {
    files.retry(listener.nowMillis());
    reporter.next(tasks, listener.nowMillis()).ifPresent(this::send);
  }

  private void send(Statuses said) {
    SessionMail answers = mail.orElseThrow();
    session.orElseThrow().report(said, taken -> answers.post(() -> reported(said, taken)));
  }

  private void reported(Statuses said, boolean taken) {
    reporter.answered(said, taken, listener.nowMillis());
    if (taken) {
      listener.acknowledged(said.updates());
    }
  }

  /** Asks the session's leader, and blocks; any thread but the loop's. */
  SecretValue secretValue(SecretValue.Wanted wanted) {
    try {
      return current
          .flatMap(open -> managers.map(reached -> reached.secretValue(open.route(), wanted)))
          .orElse(SecretValue.NO_LEADER);
    } catch (ManagerFailure e) {
      return SecretValue.later("cannot ask the leader: " + e.getMessage());
    }
  }

  /** How this node introduces itself now; any thread. */
  Optional<Hello> hello() {
    return hello;
  }

  /** Any thread. */
  NetworkTable heldTable() {
    return listener.heldTable();
  }

  /** Sends the sample within a second, however long the heartbeat period is; any thread. */
  void measured(UsageReport report) {
    unsent.set(Optional.of(new Sample(report, listener.nowMillis())));
    session.ifPresent(ManagerSession::confirm);
  }

  /** The heartbeat to send now: no other gets its sample; any thread. */
  Heartbeat takeHeartbeat() {
    return heartbeat.reporting(
        unsent
            .getAndSet(Optional.empty())
            .filter(sample -> listener.nowMillis() - sample.atMillis() <= FRESH_MILLIS)
            .map(Sample::report));
  }

  /** What each heartbeat says; any thread. */
  Heartbeat heartbeat() {
    return heartbeat;
  }

  /**
   * Managers known from elsewhere, best first; any thread. This node's own one is reached on this
   * machine, also where what others are told leads nowhere from here.
   */
  List<ManagerAddress> knownManagers() {
    Optional<ManagerAddress> restored =
        hello.flatMap(self -> store.restoredManager(self.nodeId(), highest));
    return Stream.concat(followedManagers().stream(), restored.stream()).distinct().toList();
  }

  /** Without a restored manager that has only called: it must not reach this node's containers. */
  private List<ManagerAddress> followedManagers() {
    Optional<ManagerAddress> here = own;
    return known.stream()
        .map(manager -> here.filter(self -> self.nodeId().equals(manager.nodeId())).orElse(manager))
        .toList();
  }

  /**
   * A session is open.
   *
   * @param said how this node had introduced itself
   */
  void opened(
      ManagerClient.Session open, ManagerMessage.SessionStarted started, Optional<Hello> said) {
    LOG.log(
        Level.INFO,
        "session {0} with manager {1} at {2}",
        open.id(),
        open.route().manager().nodeId(),
        open.route().manager().addr());
    current = Optional.of(open);
    introduced = said;
    reporter.opened(listener.nowMillis());
    knownBeforeSession = known;
    remember(started.managers());
    said.ifPresent(this::rememberProbe);
    noteUnlisted(false);
    standBy();
    listener.sessionOpened();
  }

  void told(ManagerClient.Session from, ManagerMessage message) {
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
      remember(Optional.of(new ToldRole(ToldRole.FORMAT, assigned.role(), assigned.trust())));
    } else {
      listener.told(message);
    }
  }

  void ended(ManagerClient.Session ended, String why) {
    if (current.equals(Optional.of(ended))) {
      LOG.log(Level.INFO, "session {0} closed: {1}", ended.id(), why);
      over();
    }
  }

  private void standBy() {
    managers.ifPresent(reached -> reached.standBy(followedManagers()));
  }

  private void over() {
    current = Optional.empty();
    reporter.ended();
  }

  void refusedByLaterEpoch(long epoch, ManagerAddress by) {
    listener.refusedByLaterEpoch(epoch, by);
  }

  void removed() {
    listener.removed();
  }

  /** For {@code docker info}, which the node's manager part answers. */
  void noteRemoval(NodeId self) {
    files.write("that this node was removed", () -> store.putRemoval(self));
  }

  /** For {@code docker info}, which the node's manager part answers. */
  void noteUnlisted(boolean refused) {
    Optional<NodeId> self = hello.map(Hello::nodeId);
    files.write(
        "whether this node's key is refused",
        () -> self.ifPresent(refused ? store::putUnlisted : store::forgetUnlisted));
  }

  /** Not before a session is open: until then the managers probe the port of the last process. */
  private void rememberProbe(Hello said) {
    if (!said.probeAddress().equals(probe)) {
      probe = said.probeAddress();
      probe.ifPresent(address -> files.write(PROBE, () -> store.putProbe(said.nodeId(), address)));
    }
  }

  private void remember(Optional<ToldRole> role) {
    files.write("the role of this node", () -> store.putRole(role));
  }

  private void remember(List<ManagerAddress> managersNow) {
    if (!managersNow.isEmpty() && !managersNow.equals(known)) {
      known = List.copyOf(managersNow);
      files.write(MANAGERS, () -> store.putManagers(managersNow));
    }
  }
}
