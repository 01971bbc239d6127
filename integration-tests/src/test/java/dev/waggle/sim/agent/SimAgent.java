package dev.waggle.sim.agent;

import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.agent.core.assign.AssignmentReducer;
import dev.waggle.agent.core.image.OrderedPulls;
import dev.waggle.agent.core.node.Effect;
import dev.waggle.agent.core.node.EngineOutage;
import dev.waggle.agent.core.node.EpochFollower;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.node.Tick;
import dev.waggle.agent.core.session.Handover;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.agent.core.volume.TaskMounts;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeFaults;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.StopNotice;
import dev.waggle.sim.check.SecretReach;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.SimAlarm;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.sim.world.Wire;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Drives an agent's real core: feeds it manager messages and runs its effects on the engine. */
public final class SimAgent {
  private static final long LIST_AGAIN = 1_000;
  private static final long ANSWER_TAKES = 20;

  private final Simulation world;
  private final SimHost host;
  private final NodeTasks tasks;
  private final SecretReach reach;
  private final SimSession session;
  private final SimAlarm nextTick;
  private final SimTable table;
  private final SimVolumes volumes;
  private final OrderedPulls pulls = new OrderedPulls(this::pullAhead);
  private final EngineOutage absence = new EngineOutage();
  private final EpochFollower follower;
  private boolean left;
  private boolean shutsDown;

  public SimAgent(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
    this.table = new SimTable(world, host);
    this.reach = new SecretReach(world);
    boolean forgets = world.has(Bug.FENCE_NOT_KEPT);
    this.tasks =
        new NodeTasks(forgets ? Optional.empty() : host.disk().fence(), host.disk().tasks());
    this.volumes = new SimVolumes(world, host, tasks);
    this.follower = new EpochFollower(tasks);
    this.nextTick = new SimAlarm(world, host, () -> run(tasks.tick(tick())));
    this.session = new SimSession(world, host, this, tasks);
  }

  public void start() {
    host.volumes().renewNote(host.wallClock());
    host.engine().images().processStarted(tasks);
    if (world.has(Bug.STARTED_BEFORE_COMPLETE_SET)) {
      host.disk().fence().ifPresent(this::takeDiskForCompleteSet);
    }
    run(tasks.tick(tick()));
    list();
    pollEvery();
    session.start();
    table.start();
    volumes.run(this::hasSession);
  }

  /** Returns the faults for a heartbeat. The real agent detects them sooner. */
  public NodeFaults faults() {
    if (!host.engine().answers()) {
      absence.onFailure(host.engine().isGone());
    }
    NodeFaults faults = absence.faults(List.copyOf(host.kernel().broken()), host.millis());
    if (world.hasNetworks()) {
      table.correct(
          tasks.tasks().values().stream()
              .filter(task -> task.withdrawn() || task.state().isTerminal())
              .map(task -> task.id().value())
              .collect(Collectors.toSet()),
          faults.engineAway() || shutsDown);
    }
    return faults;
  }

  OrderedPulls pulls() {
    return pulls;
  }

  private Runnable pullAhead(PullOrder order) {
    order.logins().forEach(login -> reach.checkLogin(host, login, order.image()));
    AtomicBoolean cancelled = new AtomicBoolean();
    host.engine()
        .pullAhead(
            order,
            cancelled::get,
            report -> {
              pulls.onReport(order, report);
              session.heartbeatNow();
            });
    return () -> cancelled.set(true);
  }

  SimVolumes volumes() {
    return volumes;
  }

  public SimTable table() {
    return table;
  }

  public boolean hasSession() {
    return session.isOpen();
  }

  /** Returns the assignments that this agent has received. */
  public AssignedWork work() {
    return tasks.work();
  }

  private void takeDiskForCompleteSet(Fence fence) {
    List<AssignedTask> kept = host.disk().tasks().stream().map(LocalTask::assigned).toList();
    run(
        tasks.assign(
            new AssignmentSet(fence, 0, kept, List.of(), List.of(), Optional.empty()), tick()));
  }

  /** Lists the engine's containers periodically, sooner if the engine does not answer. */
  private void list() {
    if (host.engine().answers()) {
      Set<TaskId> known = host.containers().known();
      SortedMap<NodeId, Set<TaskId>> beside = host.containers().beside();
      afterAnswer(() -> run(tasks.onListed(known)));
      afterAnswer(() -> run(tasks.onOtherNodesListed(beside)));
    }
    host.later(host.engine().answers() ? NodeTasks.LIST_MILLIS : LIST_AGAIN, this::list);
  }

  private void pollEvery() {
    host.later(
        NodeTasks.POLL_MILLIS,
        () -> {
          inspectAll();
          pollEvery();
        });
  }

  /** Lists the running containers, then inspects each one whose state may have changed. */
  void inspectAll() {
    if (host.engine().answers()) {
      Map<TaskId, Boolean> running =
          host.containers().running().stream().collect(Collectors.toMap(id -> id, _ -> true));
      absence.onResponse();
      host.volumes().renewNote(host.wallClock());
      afterAnswer(() -> {
        tasks.toInspect(running).forEach(this::inspect);
        absence.onListed(host.millis());
      });
    }
  }

  void inspect(TaskId task) {
    if (host.engine().answers()) {
      Optional<ContainerView> seen = host.containers().inspect(task);
      afterAnswer(() -> run(tasks.onInspected(task, seen, tick())));
    }
  }

  /** Delays an engine response, so that it may be stale when the agent receives it. */
  private void afterAnswer(Runnable heard) {
    host.later(world.engineDice().between(1, ANSWER_TAKES), heard);
  }

  /** Returns which managers and epochs the next session may use. */
  EpochFollower.Choice steer() {
    if (follower.isReadDue(true, tick())) {
      follower.setRestores(Optional.of(refusals()), host.rejoin().called(), tick());
    }
    return follower.chooseManagers(
        host.dataDirectory().identity().map(self -> self.epoch().count()), tick());
  }

  private RefusedRestores refusals() {
    return world.has(Bug.REFUSALS_NOT_READ)
        ? RefusedRestores.none(host.id())
        : host.rejoin().refused();
  }

  private Tick tick() {
    return new Tick(host.millis(), host.wallClock());
  }

  // --- manager messages

  void sessionStarted() {
    tasks.sessionStarted();
    table.sessionStarted();
    volumes.core().sessionStarted(host.millis());
    session.report();
  }

  /** Receives a message on the stream of the session that {@code attempt} opened. */
  public void streamed(int attempt, byte[] bytes) {
    if (session.receivedOn(attempt) && !left) {
      receive(table.expanded(Wire.managerMessage(bytes)));
    }
  }

  /**
   * Handles the node's removal: closes the session and removes all tasks. Returns false, and does
   * nothing, if the message has a stale fence or a refused epoch.
   */
  boolean removed(ManagerMessage.NodeRemoved told) {
    if (!AssignmentReducer.isAdmitted(tasks.work(), told.fence())
        || refusals().of(told.fence().epoch()).isPresent()) {
      return false;
    }
    world.trace().line(host.name(), "hears that its node was removed");
    session.close();
    host.disk().storeRemoval();
    volumes.core().onSwarmLeft();
    pulls.onSwarmLeft();
    run(tasks.onSwarmLeft(tick()));
    return true;
  }

  /** Announces that the process stops. Runs {@code known} once the managers have recorded it. */
  public void stop(Runnable known) {
    session.stopNotice(StopNotice.STOPPING, known);
  }

  /** Hands tasks over for a machine shutdown. Runs {@code over} when the process may end. */
  public void handOver(Runnable over) {
    shutsDown = true;
    faults(); // also corrects the network table
    handOver(new Handover(host.millis()), over);
  }

  private void handOver(Handover handover, Runnable over) {
    handover
        .step(
            tasks,
            volumes.core(),
            session.reporter(),
            table.rows(),
            host.engine().answers(),
            host.millis())
        .ifPresentOrElse(
            _ -> over.run(),
            () -> {
              session.report();
              host.later(ANSWER_TAKES, () -> handOver(handover, over));
            });
  }

  /** Leaves the swarm, as for {@code docker swarm leave}. */
  public void leave() {
    if (left) {
      return;
    }
    left = true;
    world.trace().line(host.name(), "leaves the swarm");
    host.troubled();
    session.stopNotice(StopNotice.LEAVING, session::close);
    volumes.core().onSwarmLeft();
    pulls.onSwarmLeft();
    run(tasks.onSwarmLeft(tick()));
  }

  void refusedByLaterEpoch(long epoch, ManagerAddress by) {
    follower.onLaterEpoch(epoch, by, tick());
  }

  private void receive(ManagerMessage message) {
    if (follower.rejects(message, this::refusals)) {
      session.reject();
      return;
    }
    if (message instanceof ManagerMessage.NodeRemoved removed) {
      if (!removed(removed)) {
        session.resync();
      }
      return;
    }
    if (message instanceof ManagerMessage.KeepAlive) {
      session.keptAlive();
    }
    if (message instanceof ManagerMessage.Networks news) {
      if (AssignmentReducer.isAdmitted(tasks.work(), news.fence())
          && !table.receive(news, session::heartbeatNow)) {
        session.resync();
      }
      return;
    }
    if (message instanceof ManagerMessage.ManagersChanged changed) {
      session.remember(changed.managers());
    } else if (message instanceof ManagerMessage.RoleAssigned assigned) {
      host.disk().storeRole(assigned.role());
    } else if (message instanceof ManagerMessage.UnusedImages answer) {
      host.engine().images().answered(answer);
    } else if (message instanceof ManagerMessage.Pulls orders) {
      pulls.onOrders(orders, tasks.work());
    }
    long before = tasks.work().highest().map(Fence::epoch).orElse(0L);
    if (!(message instanceof ManagerMessage.NodesGone) || !world.has(Bug.FORMER_SELF_FORGOTTEN)) {
      run(tasks.onMessage(message, tick()));
    }
    volumes.core().onMessage(message, tasks.work(), host.millis());
    follower.onLeaderMessage(tick()).ifPresent(host.rejoin()::heardLeader);
    reach.checkAssigned(host, tasks.work());
    world
        .invariants()
        .require(
            tasks.work().highest().map(Fence::epoch).orElse(0L) >= before,
            "an older life of the swarm is obeyed on " + host);
  }

  public void streamBroken(int attempt) {
    session.streamEnded(attempt);
  }

  // --- the engine

  private void run(List<Effect> effects) {
    long before = host.incarnation();
    for (Effect effect : effects) {
      if (world.faults().strikes(Fault.KILLED_BETWEEN_EFFECTS)) {
        host.restartProcess();
      }
      if (host.incarnation() != before) {
        return; // the process was killed
      }
      run(effect);
    }
    session.report();
    tasks.nextWakeUp().ifPresent(at -> nextTick.within(at - host.millis()));
  }

  private void run(Effect effect) {
    if (effect instanceof Effect.Store store) {
      host.disk().store(store.task());
    } else if (effect instanceof Effect.Forget forget) {
      host.disk().forget(forget.task());
    } else if (effect instanceof Effect.StoreFence store) {
      host.disk().store(store.fence());
      world.lifecycle().followsNoRefusedSwarm(host);
    } else if (effect instanceof Effect.Begin begin) {
      begin(begin.task(), begin.action());
    } else if (effect instanceof Effect.RemoveStray stray) {
      host.engine().removeStray(stray.task());
    } else if (effect instanceof Effect.RemoveOrphan orphan) {
      host.engine().removeStray(orphan.task());
    } else if (effect instanceof Effect.Cancel cancel) {
      host.engine().cancel(cancel.task());
    } else if (effect instanceof Effect.Resync) {
      session.resync();
    } else {
      throw new AssertionError("no such effect: " + effect);
    }
  }

  private void begin(LocalTask task, TaskAction action) {
    reach.begins(host, task, action, tasks.work());
    Consumer<StepOutcome> ended =
        outcome -> run(tasks.onOutcome(task.id(), action, outcome, tick()));
    TaskMounts mounts = volumes.core().mounts();
    mounts
        .waitReason(task.assigned(), action)
        .ifPresentOrElse(
            why -> host.later(1, () -> ended.accept(StepOutcome.temporary(why))),
            () ->
                host.engine()
                    .begin(
                        task.withAssigned(mounts.withBindMounts(task.assigned())), action, ended));
  }
}
