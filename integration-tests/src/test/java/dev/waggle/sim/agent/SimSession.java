package dev.waggle.sim.agent;

import dev.waggle.agent.core.node.EpochFollower;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.session.SessionAction;
import dev.waggle.agent.core.session.SessionStepper;
import dev.waggle.agent.core.session.SessionStepper.Ending;
import dev.waggle.agent.core.session.StatusReporter;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RestoredManager;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.StopNotice;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Descriptions;
import dev.waggle.sim.world.SimAlarm;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.sim.world.Wire;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs an agent's {@link SessionStepper} and {@link StatusReporter} in virtual time. */
final class SimSession {
  private static final String PORT = ":2377";
  private static final long HEARTBEAT_AGAIN = 50;

  private final Simulation world;
  private final SimHost host;
  private final SimAgent agent;
  private final NodeTasks tasks;
  private final String processId;
  private final SessionStepper stepper;
  private final StatusReporter reporter = new StatusReporter();
  private final SimAlarm nextStep;
  private final SimAlarm nextReport;
  private Optional<Session> session = Optional.empty();
  private Optional<NodeIdentity> knownAs = Optional.empty();
  private List<ManagerAddress> known = List.of();
  private List<ManagerAddress> knownBeforeSession = List.of();
  private Optional<SimHeartbeatStream> heartbeats = Optional.empty();
  private int attempt;
  private long nextSample = Long.MIN_VALUE;
  private Set<TaskId> sampled = Set.of();

  private record Session(int attempt, SimHost manager, SessionId id, long[] heard) {}

  SimSession(Simulation world, SimHost host, SimAgent agent, NodeTasks tasks) {
    this.world = world;
    this.host = host;
    this.agent = agent;
    this.tasks = tasks;

    String random = world.idDice().id();
    this.processId = world.has(Bug.PROCESS_ID_COPIED) ? host.id().value() : random;
    this.stepper = new SessionStepper((from, to) -> world.networkDice().between(from, to - 1));
    this.nextStep = new SimAlarm(world, host, this::step);
    this.nextReport = new SimAlarm(world, host, this::report);
  }

  void start() {
    step();
  }

  /** Closes the session and opens no further one. */
  void close() {
    stepper.close();
    over();
  }

  boolean isOpen() {
    return session.isPresent();
  }

  /** Runs all due actions and sets a timer for the next. */
  private void step() {
    SessionAction next = stepper.next(host.millis());
    while (next instanceof SessionAction.Connect || next instanceof SessionAction.SendHeartbeat) {
      if (next instanceof SessionAction.Connect) {
        connect();
      } else {
        heartbeat(session.orElseThrow(), true);
      }
      next = stepper.next(host.millis());
    }
    if (next instanceof SessionAction.Await await && await.millis() < Long.MAX_VALUE) {
      nextStep.within(await.millis());
    }
  }

  private void connect() {
    int mine = ++attempt;
    EpochFollower.Choice choice = agent.steer();
    List<ManagerAddress> candidates =
        Stream.concat(
                known().stream(), host.rejoin().called().map(RestoredManager::manager).stream())
            .distinct()
            .toList();
    Optional<SimHost> found =
        stepper.pick(candidates, host.id()).flatMap(route -> world.hostAt(route.manager().addr()));
    if (found.isEmpty()) {
      stepper.onEnded(Ending.NO_SESSION, host.millis());
      return;
    }
    SimHost manager = found.get();
    Hello hello =
        new Hello(
            1,
            host.id(),
            processId,
            Optional.of(host.bootId()),
            Optional.of(host.name() + PORT),
            agent.volumes().completed(Descriptions.of(host.name())),
            choice.follows().at(manager.address()),
            Optional.empty(),
            OptionalLong.of(Cluster.FORMAT),
            agent.table().offer(),
            Optional.of(Release.CURRENT));
    byte[] bytes = Wire.of(hello);
    Runnable none = () -> ended(mine, Ending.NO_SESSION);
    world
        .network()
        .request(
            host,
            manager,
            reply ->
                manager
                    .manager()
                    .filter(_ -> manager.listens())
                    .ifPresentOrElse(
                        m ->
                            m.hello(
                                host,
                                (Hello) Wire.agentMessage(bytes),
                                message -> reply.accept(() -> answered(mine, manager, message)),
                                () -> reply.accept(none)),
                        () -> reply.accept(none)),
            none);
  }

  /** Ends the session, and forgets the managers that it has named. */
  void reject() {
    remember(knownBeforeSession);
    resync();
  }

  void remember(List<ManagerAddress> managers) {
    if (!managers.isEmpty()) {
      known = managers;
      host.disk().storeManagers(managers);
    }
  }

  /** Returns the known managers. A changed identity adds its own to the leader's list. */
  private List<ManagerAddress> known() {
    if (!host.dataDirectory().identity().equals(knownAs)) {
      knownAs = host.dataDirectory().identity();
      known = host.knownManagers();
    }
    return known;
  }

  private static void withManager(SimHost host, Consumer<SimManager> what) {
    host.manager().ifPresent(what);
  }

  private void answered(int mine, SimHost manager, byte[] bytes) {
    if (mine != attempt) {
      return;
    }
    ManagerMessage message = Wire.managerMessage(bytes);
    if (message instanceof ManagerMessage.SessionStarted started) {
      opened(new Session(mine, manager, started.sessionId(), new long[] {world.now()}), started);
    } else if (message instanceof ManagerMessage.NodeRemoved removed && agent.removed(removed)) {
      world.trace().line(host.name(), "opens no session any more");
    } else if (message instanceof ManagerMessage.NotLeader other) {
      stepper.onRedirect(other.leader());
      step();
    } else {
      if (message instanceof ManagerMessage.LaterLife later) {
        agent.refusedByLaterEpoch(later.epoch(), manager.address());
      }
      ended(mine, Ending.NO_SESSION);
    }
  }

  private void opened(Session open, ManagerMessage.SessionStarted started) {
    session = Optional.of(open);
    // Every third session sends requests, as a relayed one or that of an older agent does.
    heartbeats =
        Optional.of(new SimHeartbeatStream(world, host, open.manager(), open.id()))
            .filter(_ -> started.heartbeatStream() && open.id().toString().hashCode() % 3 != 0);
    stepper.onOpened(started.heartbeatPeriod(), host.millis());
    reporter.onSessionOpened(host.millis());
    knownBeforeSession = known;
    remember(started.managers());
    agent.sessionStarted();
    askForStream(open);
    if (!world.has(Bug.DEAF_STREAM_TRUSTED)) {
      watch(open);
    }
    step();
  }

  /** Requests the assignment stream. If the request is lost, the stream times out. */
  private void askForStream(Session open) {
    world
        .queue()
        .after(
            world.network().delay(),
            () -> {
              if (world.network().connects(host, open.manager())) {
                open.manager()
                    .process(() ->
                        withManager(
                            open.manager(), m -> m.stream(host, open.id(), open.attempt())));
              }
            });
  }

  private long withLeeway(Duration limit) {
    return limit.plus(SessionStepper.leeway(agent.table().nodes())).toMillis();
  }

  /** Ends the session when its stream has been idle for too long. */
  private void watch(Session open) {
    long silence = withLeeway(SessionStepper.READ_TIMEOUT);
    host.later(
        open.heard()[0] + silence - world.now(),
        () -> {
          if (world.now() - open.heard()[0] >= silence) {
            ended(open.attempt(), Ending.BROKEN);
          } else if (attempt == open.attempt()) {
            watch(open);
          }
        });
  }

  /** Returns whether that attempt's session is current, and if so resets its idle timer. */
  boolean receivedOn(int ofAttempt) {
    Optional<Session> heard = session.filter(s -> s.attempt() == ofAttempt);
    heard.ifPresent(s -> s.heard()[0] = world.now());
    return heard.isPresent();
  }

  void keptAlive() {
    stepper.onKeepAlive(agent.table().nodes(), host.millis());
    step();
  }

  /** Handles the end of the stream of the session that {@code ofAttempt} opened. */
  void streamEnded(int ofAttempt) {
    ended(ofAttempt, Ending.ENDED);
  }

  /** Restarts the session after an unexpected message. */
  void resync() {
    session.ifPresent(open -> ended(open.attempt(), Ending.ENDED));
  }

  private void ended(int which, Ending how) {
    if (which == attempt) {
      over();
      stepper.setSwarmSize(agent.table().nodes());
      stepper.onEnded(how, host.millis());
      step();
    }
  }

  private void over() {
    attempt++;
    session = Optional.empty();
    reporter.onSessionEnded();
  }

  /** Sends a heartbeat. With {@code again} it retries once, as the real agent does. */
  private void heartbeat(Session open, boolean again) {
    Heartbeat heartbeat =
        new Heartbeat(
                tasks.sequence(),
                tasks.refusingFence(),
                notReady(),
                tasks.otherNodes(),
                Optional.empty(),
                agent.table().report())
            .withFaults(agent.faults())
            .withVolumes(agent.volumes().core().outcomes())
            .withPulls(agent.pulls().reports())
            .withImages(host.engine().images().question())
            .withTimeout(SessionStepper.timeout(agent.table().nodes()))
            .withUsage(sample());
    if (attempt == open.attempt()
        && heartbeats.filter(stream -> stream.send(heartbeat)).isPresent()) {
      stepper.heartbeatDone(host.millis());
      return;
    }
    AtomicBoolean over = new AtomicBoolean();
    Consumer<Boolean> beaten =
        answered -> {
          if (over.getAndSet(true)) {
            return;
          }
          if (!answered && again) {
            host.later(HEARTBEAT_AGAIN, () -> heartbeat(open, false));
          } else {
            stepper.heartbeatDone(host.millis());
            step();
          }
        };
    host.later(withLeeway(SessionStepper.HEARTBEAT_TIMEOUT), () -> beaten.accept(false));
    byte[] bytes = Wire.of(heartbeat);
    world
        .network()
        .request(
            host,
            open.manager(),
            reply ->
                withManager(
                    open.manager(),
                    m ->
                        m.heartbeat(
                            host,
                            open.id(),
                            (Heartbeat) Wire.agentMessage(bytes),
                            goesOn ->
                                reply.accept(() -> {
                                  if (!goesOn) {
                                    ended(open.attempt(), Ending.ENDED);
                                  }
                                  beaten.accept(true);
                                }))),
            () -> beaten.accept(false));
  }

  /** Returns a usage sample if one is due. It is not resent if its heartbeat is lost. */
  private Optional<UsageReport> sample() {
    if (host.millis() < nextSample) {
      return Optional.empty();
    }
    nextSample = host.millis() + UsageReport.PERIOD.toMillis();
    Optional<UsageReport> sample = world.load().sample(host, sampled);
    sampled = sample.map(report -> report.tasks().keySet()).orElse(Set.of());
    return sample;
  }

  /** Sends an extra heartbeat at once. */
  void heartbeatNow() {
    session.ifPresent(open -> heartbeat(open, false));
  }

  private Optional<String> notReady() {
    return host.engine().answers() ? Optional.empty() : Optional.of("the engine does not answer");
  }

  // --- reports

  StatusReporter reporter() {
    return reporter;
  }

  /** Sends the due status updates and sets a timer for the next. */
  void report() {
    reporter
        .next(tasks, host.millis())
        .ifPresent(said -> {
          Session open = session.orElseThrow();
          send(open, said, taken -> reported(open, said, taken));
        });
    reporter.dueMillis(tasks.outbox()).ifPresent(at -> nextReport.within(at - host.millis()));
  }

  private void reported(Session in, Statuses said, boolean taken) {
    reporter.onResult(said, taken, host.millis());
    if (taken) {
      if (in.manager().log() == world.log()) {
        world.invariants().acknowledged(host, said.updates());
      }
      tasks.outbox().acknowledge(said.updates());
    }
    report();
  }

  /** Sends statuses. {@code answered} runs on this host, with false on refusal or timeout. */
  private void send(Session open, Statuses statuses, Consumer<Boolean> answered) {
    byte[] bytes = Wire.of(statuses);
    world
        .network()
        .request(
            host,
            open.manager(),
            reply ->
                withManager(
                    open.manager(),
                    m ->
                        m.report(
                            host,
                            open.id(),
                            (Statuses) Wire.agentMessage(bytes),
                            taken -> reply.accept(() -> answered.accept(taken)))),
            () -> answered.accept(false));
  }

  /** Announces a stop or leave. Retries until it is committed or no manager is left. */
  void stopNotice(StopNotice why, Runnable done) {
    Runnable again =
        () -> host.later(SessionStepper.STOP_NOTICE_RETRY_MILLIS, () -> stopNotice(why, done));
    if (stepper.isClosed() || stepper.managersAreGone()) {
      done.run();
    } else if (session.isEmpty()) {
      again.run();
    } else {
      send(
          session.get(),
          new Statuses(false, List.of(), Optional.of(why)),
          taken -> (taken ? done : again).run());
    }
  }
}
