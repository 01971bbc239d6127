package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.managerlink.ManagerFailure;
import dev.waggle.agent.app.AgentPorts.Link;
import dev.waggle.agent.app.Membership.Member;
import dev.waggle.agent.app.network.NetworkCoordinator;
import dev.waggle.agent.core.assign.AssignmentReducer;
import dev.waggle.agent.core.node.Effect;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.node.Tick;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ListenerWatch;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.node.DiskShortage;
import dev.waggle.node.AgentSocket.Condition;
import dev.waggle.node.Threads;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeFaults;
import dev.waggle.protocol.TaskStatusUpdate;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkTable;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The agent's event loop, the only thread that touches the core. Other threads post events to its
 * inbox. The loop passes them to the core, and hands the resulting work to other threads.
 */
final class AgentLoop
    implements EngineLink.Listener, SwarmLink.Listener, EffectRunner.Outcomes, AutoCloseable {
  private static final Logger LOG = System.getLogger(AgentLoop.class.getName());
  private static final long MEMBER_POLL_MILLIS = 250;

  /** The interval between steps while there are no events and no deadlines. */
  private static final long IDLE_MILLIS = 1_000;

  /** Longer than the timeout of the stop notice, the last report that says that the node stops. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(12);

  /** How long the node's status reports that the previous loop has failed. */
  private static final long REMARK_MILLIS = TimeUnit.HOURS.toMillis(1);

  private final AgentConfig config;
  private final AgentPorts ports;
  private final SelfDescription self;
  private final Optional<String> remark;
  private final long remarkUntilMillis;
  private boolean hasOldLeader;
  private final Consumer<Throwable> onFailure;
  private final BlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>();
  private final EngineRunner runner;
  private final EngineLink engine;
  private final SwarmLink swarm;
  private final EffectRunner effects;
  private final Membership membership;
  private final NodeTasks tasks;
  private final DiskWatch disks;
  private final ImageCleaner images;
  private final PullRunner pulls;
  private final VolumeRunner volumes;
  private final EpochChoice epochs;
  private final ListenerWatch listeners;
  private final MachineShutdown shutdown = new MachineShutdown();
  private final Thread thread = Threads.daemon("waggle-agent", this::run);
  private Optional<Member> member = Optional.empty();
  private Optional<Link> link = Optional.empty();
  private final List<Effect> queuedEffects = new ArrayList<>();
  private boolean knowsMembership;
  private long pollMembershipAtMillis = Long.MIN_VALUE;
  private long stepAtMillis = nowMillis();
  private volatile boolean closed;

  /**
   * Loads the state saved by the previous loop. Nothing runs before {@link #start}.
   *
   * @param remark a temporary note for the node's status; the node still runs tasks
   * @param onFailure called last, on the loop's thread, if the loop ends other than by {@link
   *     #close}
   */
  AgentLoop(
      AgentConfig config,
      AgentPorts ports,
      SelfDescription self,
      Optional<String> remark,
      Consumer<Throwable> onFailure) {
    this.config = config;
    this.ports = ports;
    this.self = self;
    this.remark = remark;
    this.remarkUntilMillis = nowMillis() + REMARK_MILLIS;
    this.onFailure = onFailure;
    this.runner = new EngineRunner(ports.engine(), ports.engineCalls(), config.nanoCpus());
    this.engine = new EngineLink(ports.engine(), runner, inbox::add, this);
    this.swarm = new SwarmLink(ports.store(), inbox::add, this, new SplittableRandom());
    List<LocalTask> stored = ports.store().tasks();
    this.effects = new EffectRunner(ports.store(), stored, ports.engine(), runner, this);
    this.membership = new Membership(ports.directory());
    this.tasks = new NodeTasks(ports.store().fence(), stored);
    this.disks = new DiskWatch(config.dataDir(), DiskWatch::measure);
    this.images =
        new ImageCleaner(
            config.dataDir(), ports.images(), runner::runBlocking, inbox::add, this::nowMillis);
    this.pulls =
        new PullRunner(
            ports.images()::pullAhead, ports.pullRetry(), runner::runBlocking, inbox::add);
    this.volumes =
        new VolumeRunner(
            config.dataDir(), ports.storage(), runner::runBlocking, inbox::add, this::nowMillis);
    this.epochs = new EpochChoice(config.dataDir(), tasks, swarm);
    this.listeners = new ListenerWatch(ports.listeners());
    runner.use(new DriverValues(swarm::secretValue));
    runner.beforeRemoval(ports.logs()::beforeRemoval);
    engine.restoreContainerIds(stored);
    ports.networks().onReport(() -> inbox.add(() -> {})); // wakes the loop to publish the report
  }

  void start() {
    thread.start();
  }

  void handOver() {
    shutdown.await(nowMillis());
  }

  /** Ends the agent; the containers run on. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      thread.interrupt();
    }
    Threads.join(CLOSE_TIMEOUT, thread);
  }

  private void run() {
    Optional<Throwable> fault = Optional.empty();
    try {
      pollMembership();
      enqueue(tasks.tick(now()));
      flush();
      while (!closed) {
        runOnce();
      }
    } catch (InterruptedException _) {
      LOG.log(Level.DEBUG, "the agent stops");
    } catch (RuntimeException | Error e) {
      // Ignore errors after close(), because its interrupt aborts any file I/O in progress.
      fault = closed ? Optional.empty() : Optional.of(e);
    }
    boolean cleanStop = fault.isEmpty();
    // Clear any interrupt from close(), or it would abort the stop notice.
    synchronized (this) {
      if (Thread.interrupted()) {
        LOG.log(Level.DEBUG, "interrupted while busy; still telling the managers that it stops");
      }
    }
    closeAll(
        cleanStop ? swarm::stop : swarm,
        engine,
        runner); // runner last: it closes the engine's watch
    fault.ifPresent(onFailure);
  }

  /** Closes all parts even if one fails. A surviving part would interfere with the next loop. */
  private static void closeAll(AutoCloseable... parts) {
    for (AutoCloseable part : parts) {
      try {
        part.close();
      } catch (Exception | Error e) {
        LOG.log(Level.WARNING, "a part of the agent failed to stop: {0}", e.toString());
      }
    }
  }

  private void runOnce() throws InterruptedException {
    Runnable first = inbox.poll(waitMillis(), TimeUnit.MILLISECONDS);
    if (first != null) {
      List<Runnable> events = new ArrayList<>(List.of(first));
      inbox.drainTo(events);
      events.forEach(Runnable::run);
      flush();
    }
    if (pollMembership() || first != null || nowMillis() >= stepAtMillis) {
      step();
    } else {
      engine.tick(nowMillis(), tasks);
    }
  }

  private void step() {
    enqueue(tasks.tick(now()));
    if (engine.facts().isPresent()) {
      // On this thread and before the report, so that a task's first reading goes with RUNNING.
      enqueue(tasks.watchListeners(listeners, now()));
    }
    enqueue(epochs.chooseManagers(member.map(Member::identity), now()));
    flush();
    engine.tick(nowMillis(), tasks);
    shutdown.step(tasks, volumes.core(), swarm, engine.trouble().isEmpty(), nowMillis());
    swarm.report(tasks);
    Map<TaskId, LocalTask> all = tasks.tasks();
    ports.meter().measure(all.values(), swarm::sendUsage);
    boolean isSpaceAwaited = isSpaceAwaited(all);
    ports.logs().step(all, isSpaceAwaited ? engineDirectories() : List.of());
    Optional<DiskShortage> shortage = disks.shortage(isSpaceAwaited, nowMillis());
    images.step(all, engineDirectories().stream().findFirst(), shortage.isPresent());
    volumes.step(all, swarm.hasSession(), engine.trouble().isEmpty());
    boolean healthy = publishStatus(shortage);
    requireEngineUnlessMember();
    stepAtMillis =
        LongStream.concat(tasks.nextWakeUp().stream(), swarm.nextReportMillis(tasks).stream())
            .reduce(nowMillis() + (healthy ? IDLE_MILLIS : MEMBER_POLL_MILLIS), Math::min);
  }

  private boolean isSpaceAwaited(Map<TaskId, LocalTask> all) {
    return all.values().stream().anyMatch(task -> FrozenText.DISK_WAIT.is(task.status().err()))
        || pulls.core().reports().stream().anyMatch(pull -> FrozenText.DISK_WAIT.is(pull.text()));
  }

  private long waitMillis() {
    return Math.max(1, Math.min(pollMembershipAtMillis, stepAtMillis) - nowMillis());
  }

  /** Returns whether the membership files have changed. */
  private boolean pollMembership() {
    if (nowMillis() < pollMembershipAtMillis) {
      return false;
    }
    pollMembershipAtMillis = nowMillis() + MEMBER_POLL_MILLIS;
    Optional<Membership.PollResult> found = membership.poll();
    found.ifPresent(result -> updateMembership(result.member()));
    return found.isPresent();
  }

  private void updateMembership(Optional<Member> latest) {
    if (member.isPresent() && latest.filter(member.get()::isSameNode).isEmpty()) {
      if (!membership.hasEnded(member.map(m -> m.identity().nodeId()))) {
        return;
      }
      leave();
    }
    if (!knowsMembership) {
      StoredTaskOwner stored =
          StoredTaskOwner.of(tasks, latest.map(Member::identity), membership::hasEnded);
      if (stored == StoredTaskOwner.UNKNOWN) {
        return;
      }
      if (stored == StoredTaskOwner.ENDED_MEMBERSHIP) {
        leave();
      } else if (latest.isEmpty()
          && ports.logs().hasFiles()
          && membership.hasEnded(Optional.empty())) {
        ports.logs().onSwarmLeft(); // the last process has ended before it had deleted them
      }
      latest.ifPresent(
          m -> enqueue(tasks.dropForeign(m.identity().nodeId(), m.identity().clusterId())));
    }
    knowsMembership = true;
    if (member.isPresent()
        && latest
            .filter(member.get()::isSameNode)
            .filter(m -> m.credentials().isEmpty())
            .isPresent()) {
      return; // the key is being encrypted, or the process is exiting: keep the session
    }
    if (latest.isPresent() && !latest.equals(member)) {
      latest.get().credentials().ifPresent(keys -> dial(latest.get(), keys));
    }
    member = latest;
    latest.ifPresent(m -> ports.logs().onMember(m.identity().nodeId()));
    engine.watchNode(latest.map(m -> m.identity().nodeId()));
  }

  private void dial(Member latest, NodeCredentials credentials) {
    try {
      Link dialed = ports.dialer().dial(latest.identity(), credentials);
      link = Optional.of(dialed);
      swarm.connect(latest, dialed.managers());
      if (member.isEmpty()) {
        LOG.log(
            Level.INFO,
            "node {0} of swarm {1}",
            latest.identity().nodeId(),
            latest.identity().clusterId());
      }
    } catch (ManagerFailure e) {
      LOG.log(Level.ERROR, "{0}: join the swarm again", e.getMessage());
    }
  }

  private void leave() {
    LOG.log(Level.INFO, "this node has left the swarm: stopping and removing its tasks");
    swarm.leave();
    images.sweeper().onSwarmLeft();
    pulls.core().onSwarmLeft();
    volumes.core().onSwarmLeft();
    ports.logs().onSwarmLeft();
    runner.runBlocking(ports.releaseVolumes());
    link = Optional.empty();
    enqueue(tasks.onSwarmLeft(now()));
    flush();
  }

  private void enqueue(List<Effect> more) {
    if (more.contains(new Effect.Resync())) {
      swarm.resync();
    }
    queuedEffects.addAll(more);
  }

  /** Performs the queued effects as one batch, because each fsync is expensive. */
  private void flush() {
    runner.use(self.taskInputs(engine.facts(), tasks.work()));
    runner.use(volumes.core().mounts());
    effects.perform(
        List.copyOf(queuedEffects), member.map(m -> m.identity().nodeId()), nowMillis());
    queuedEffects.clear();
  }

  /** Publishes the node's status. Returns true if all is healthy, so that the loop may idle. */
  private boolean publishStatus(Optional<DiskShortage> shortage) {
    swarm.setHighestFence(tasks.work().highest());
    Optional<String> notReady =
        effects.trouble().or(engine::trouble).or(runner::trouble).or(ports.condition()::deadThread);
    NodeFaults faults = engine.outage().faults(ports.networks().brokenNetworks(), nowMillis());
    ports.networks().engineUnreachable(faults.engineAway() || shutdown.hasBegun());
    if (knowsMembership) {
      ports
          .networks()
          .updateNode(
              member.map(m -> NetworkCoordinator.Self.of(m.identity())),
              swarm.hasSession(),
              tasks.tasks().values(),
              engine.uninspectedExits());
    }
    swarm.publish(
        self.hello(member, link, engine.facts()).map(volumes::withCsiPlugins),
        new AgentMessage.Heartbeat(
                tasks.sequence(),
                tasks.refusingFence(),
                notReady.or(tasks::whyNotReady),
                tasks.otherNodes(),
                remarks(),
                ports.networks().report())
            .withFaults(faults.withDisk(shortage))
            .withVolumes(volumes.core().outcomes())
            .withPulls(pulls.core().reports())
            .withImages(images.sweeper().question()));
    ports
        .condition()
        .set(
            new Condition(
                notReady,
                member.isPresent(),
                swarm.hasSession(),
                tasks.tasks().size(),
                ports.networks().report().map(NetworkReport::troubles).orElse(List.of()),
                ports.networks().leftovers()));
    return swarm.hasSession() && notReady.isEmpty() && !faults.engineAway();
  }

  private List<Path> engineDirectories() {
    return engine.facts().map(EngineFacts::directories).orElse(List.of());
  }

  private Optional<String> remarks() {
    return Stream.of(
            epochs.remark().stream(), // first, because the leader parses it and truncates
            hasOldLeader ? Stream.of(Release.tooOld("the leader")) : Stream.<String>empty(),
            disks.warnings(engineDirectories(), nowMillis()).stream(),
            images.sweeper().warning().stream(),
            volumes.warning().stream(),
            nowMillis() < remarkUntilMillis ? remark.stream() : Stream.<String>empty())
        .flatMap(some -> some)
        .reduce((one, another) -> one + "; " + another);
  }

  /** Exits if a node outside any swarm finds no engine. A member waits for its engine. */
  private void requireEngineUnlessMember() {
    if (config.exitOnFailure() && knowsMembership && member.isEmpty() && engine.neverAnswered()) {
      StartFailure.abort(
          "no Docker Engine answers at "
              + config.engine()
              + ": start it, or give its address with --engine, or start with --runtime process");
    }
  }

  @Override
  public void onOutcome(TaskId task, TaskAction action, StepOutcome outcome) {
    inbox.add(() -> enqueue(tasks.onOutcome(task, action, outcome, now())));
  }

  @Override
  public Optional<LocalTask> task(TaskId id) {
    return tasks.task(id);
  }

  @Override
  public void onInspected(TaskId task, Optional<ContainerView> container) {
    enqueue(tasks.onInspected(task, container, now()));
  }

  @Override
  public void onListed(Set<TaskId> containers) {
    enqueue(tasks.onListed(containers));
  }

  @Override
  public void onOtherNodesListed(SortedMap<NodeId, Set<TaskId>> containers) {
    enqueue(tasks.onOtherNodesListed(containers));
  }

  @Override
  public void sessionOpened() {
    tasks.sessionStarted();
    volumes.core().sessionStarted(nowMillis());
    ports.networks().expectFullTable();
  }

  @Override
  public void onMessage(ManagerMessage message) {
    if (member.filter(m -> epochs.rejects(message, m.identity().nodeId())).isPresent()) {
      swarm.reject();
    } else if (message instanceof ManagerMessage.UnusedImages answer) {
      images.sweeper().onAnswer(answer, tasks.work());
    } else if (message instanceof ManagerMessage.Pulls orders) {
      pulls.core().onOrders(orders, tasks.work());
    } else if (!(message instanceof ManagerMessage.Networks table)) {
      if (message instanceof ManagerMessage.Complete complete
          && AssignmentReducer.isAdmitted(tasks.work(), complete.set().fence())) {
        complete.set().logs().ifPresent(ports.logs()::onRules);
        // Only a leader before 0.6 sends no rules. Ending the session would get the tasks replaced.
        hasOldLeader = complete.set().logs().isEmpty();
      }
      enqueue(tasks.onMessage(message, now()));
      volumes.core().onMessage(message, tasks.work(), nowMillis());
      member.ifPresent(m -> epochs.onLeaderMessage(m.identity().nodeId(), now()));
    } else if (!AssignmentReducer.isAdmitted(tasks.work(), table.fence())) {
      ports.networks().expectFullTable();
    } else if (member.isPresent()
        && !ports.networks().onTable(table, member.get().identity().nodeId())) {
      swarm.resync();
    }
  }

  @Override
  public NetworkTable heldTable() {
    return ports.networks().heldTable();
  }

  @Override
  public void refusedByLaterEpoch(long epoch, ManagerAddress by) {
    epochs.onLaterEpoch(epoch, by, now());
  }

  @Override
  public void onRemoved() {
    leave();
    member.ifPresent(m -> swarm.saveRemoval(m.identity().nodeId()));
  }

  @Override
  public void onAcknowledged(List<TaskStatusUpdate> statuses) {
    tasks.outbox().acknowledge(statuses);
  }

  @Override
  public long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  private Tick now() {
    return new Tick(nowMillis(), Instant.now());
  }
}
