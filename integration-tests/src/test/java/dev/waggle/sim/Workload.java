package dev.waggle.sim;

import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Descriptions;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A swarm of three managers and some workers, one service, and random faults. */
public final class Workload {
  static final String SERVICE = "web";

  static final String FAILING = "flaky";
  static final String PUBLISHED = "ports";
  private static final long FAILING_REPLICAS = 2;
  private static final long FAILING_ATTEMPTS = 3;
  private static final long PUBLISHED_REPLICAS = 4;
  private static final double MAJORITY_LOST = 0.1;
  private static final List<Double> RATES = List.of(0.98, 0.995, 1.005, 1.02);

  private final Simulation world;
  private final Operator operator;
  private final List<SimHost> managers = new ArrayList<>();
  private final List<SimHost> workers = new ArrayList<>();
  private final Duration skew;
  private long replicas;

  Workload(Simulation world) {
    this(world, Duration.ofDays(1));
  }

  /**
   * @param skew how far a wall clock may be off
   */
  public Workload(Simulation world, Duration skew) {
    this.skew = skew;
    this.world = world;
    this.operator = new Operator(world);
  }

  public Operator operator() {
    return operator;
  }

  List<SimHost> workers() {
    return workers;
  }

  List<SimHost> managers() {
    return managers;
  }

  /** Starts three managers, the workers and the service, and waits until all tasks run. */
  public void begin(int withWorkers, long withReplicas) {
    managers.add(world.swarm().init("m1"));
    managers.add(world.swarm().join("m2", Role.MANAGER));
    managers.add(world.swarm().join("m3", Role.MANAGER));
    for (int i = 1; i <= withWorkers; i++) {
      workers.add(world.swarm().join("w" + i, Role.WORKER));
    }
    operator.awaitSessions(world.hosts().toArray(SimHost[]::new));
    replicas = withReplicas;
    operator.create(SERVICE, replicas);
    operator.awaitRunning(SERVICE, replicas, Budgets.ATTEMPTS);
  }

  /** Creates two more services: one that always fails, and one with a host port. */
  void createOthers() {
    operator.create(failing(FAILING, FAILING_REPLICAS, FAILING_ATTEMPTS));
    operator.create(published(PUBLISHED, PUBLISHED_REPLICAS));
  }

  /** Returns a service whose tasks crash and are restarted at most {@code attempts} times. */
  static ServiceSpec failing(String name, long replicas, long attempts) {
    RestartPolicy policy =
        new RestartPolicy(
            Optional.empty(),
            Optional.of(Duration.ofSeconds(1)),
            Optional.of(attempts),
            Optional.empty(),
            Extra.NONE);
    ServiceSpec spec = Operator.pinging(name, replicas);
    TaskSpec task = spec.taskTemplateOrEmpty();
    return spec.withTaskTemplate(
        task.withContainerSpec(task.containerOrEmpty().withImage(SimEngine.CRASHING))
            .withRestartPolicy(policy));
  }

  /** A service with a port on each of its hosts, and a third of a host's memory. */
  static ServiceSpec published(String name, long replicas) {
    ServiceSpec spec = Operator.pinging(name, replicas);
    PortConfig port =
        new PortConfig(
            Optional.empty(),
            Optional.of("tcp"),
            Optional.of(80L),
            Optional.of(8080L),
            Optional.of("host"),
            Extra.NONE);
    Resources third =
        new Resources(
            Optional.of(Descriptions.NANO_CPUS / 40),
            Optional.of(Descriptions.MEMORY / 3),
            Optional.empty(),
            Extra.NONE);
    return spec.withEndpointSpec(EndpointSpec.EMPTY.withPorts(List.of(port)))
        .withTaskTemplate(spec.taskTemplateOrEmpty().withResources(Operator.reserving(third)));
  }

  /** Makes the faults rare that end a term, a session or a task. */
  public void calmLeaders() {
    world.faults().with(Fault.LEADER_CHANGE, 0.0002).with(Fault.TASK_CRASHED, 0.0001);
    List.of(
            Fault.PROPOSAL_LOST,
            Fault.PROPOSAL_OF_AN_OLD_TERM,
            Fault.OUTCOME_UNKNOWN_DONE,
            Fault.OUTCOME_UNKNOWN_NOT_DONE,
            Fault.STREAM_BROKEN,
            Fault.ASSIGNMENT_LOST)
        .forEach(fault -> world.faults().with(fault, 0.001));
  }

  public void depose() {
    world
        .log()
        .leader()
        .ifPresent(_ -> world.log().deposeUnaware(world.workDice().between(0, 900)));
  }

  /** Like {@link #trouble}, but sometimes loses two of three managers permanently. */
  void worstTrouble() {
    if (world.workDice().chance(MAJORITY_LOST)) {
      loseMajority();
    } else {
      trouble();
    }
  }

  /** Kills a random node. Its next start may take twice the grace period. */
  void slowStart() {
    Dice dice = world.workDice();
    long away = dice.between(100, 10_000);
    long takes = dice.between(1_000, 60_000);
    world.trouble().startSlowly(dice.oneOf(world.hosts()), away, takes);
    world.pass(away + takes);
  }

  /** Injects one random, temporary fault. Only a pause affects several managers at once. */
  void trouble() {
    trouble(world.workDice().oneOf(world.hosts()));
  }

  public void trouble(SimHost victim) {
    Dice dice = world.workDice();
    long lasts = dice.between(500, 20_000);
    switch ((int) dice.between(0, 13)) {
      case 0 -> {
        world.trouble().powerOff(victim);
        world.pass(lasts);
        victim.powerOn();
      }
      case 1 -> cut(() -> world.trouble().cutOff(victim), victim, lasts);
      case 2 -> cut(() -> world.trouble().mute(victim), victim, lasts);
      case 3 -> cut(() -> world.trouble().deafen(victim), victim, lasts);
      case 4 -> world.trouble().pause(victim, lasts);
      case 5 -> world.trouble().restartProcess(victim);
      case 6 -> world.trouble().reboot(victim, dice.between(100, 2_500));
      case 7 -> world.trouble().stopEngine(victim, lasts);
      case 8 -> world.trouble().hangEngine(victim, lasts);
      case 9 -> world.trouble().restartEngine(victim, lasts);
      case 10 -> world.trouble().pauseManagers(3 * lasts);
      case 11 ->
          world.trouble().setClock(victim, RATES.get((int) dice.between(0, 3)), anyTime(dice));
      case 12 -> {
        world.trouble().stopProcess(victim, lasts);
        world.pass(SimHost.STOP_NOTICE_TAKES + lasts);
      }
      default -> scaleOrDrain(victim);
    }
    world.pass(dice.between(0, 8_000));
  }

  /**
   * Powers off two managers and forces a new cluster on the third. The two then return, are removed
   * and join as new nodes. Their engines keep their containers.
   */
  private void loseMajority() {
    Dice dice = world.workDice();
    List<SimHost> lost = new ArrayList<>(world.voters());
    SimHost survivor = dice.oneOf(lost);
    world.pass(survivor.pausedFor());
    world.await(
        "process of " + survivor,
        SimHost.RESTART_TAKES + Budgets.LEADER,
        () -> survivor.manager().isPresent());
    lost.remove(survivor);
    lost.forEach(world.trouble()::powerOff);
    world.pass(dice.between(0, 40_000));
    world.swarm().forceNewCluster(survivor);
    wantAgain();
    lost.forEach(SimHost::powerOn);
    world.pass(dice.between(0, 20_000));
    lost.forEach(former -> joinAnew(former, Role.MANAGER));
  }

  /** All managers are lost. One is restored in its place; the others and newer nodes join anew. */
  void restore(ClusterState backup, Consumer<SimManager> opened) {
    world.trace().line("operator", "restores the state of " + backup.appliedIndex());
    List<SimHost> lost = new ArrayList<>(world.voters());
    world.hosts().stream().filter(host -> !backup.nodes().contains(host.id())).forEach(lost::add);
    lost.forEach(world.trouble()::powerOff);
    world.pass(world.workDice().between(0, 20_000));
    SimHost fresh = world.swarm().reinstall(lost.removeFirst());
    fresh.request(world.swarm().restoreOn(fresh, backup));
    world.await(
        "restored log",
        Budgets.SESSION,
        () -> fresh.manager().filter(manager -> manager.appliedIndex() > 0).isPresent());
    world.goesOnWith(fresh.manager().orElseThrow());
    opened.accept(fresh.manager().orElseThrow());
    lost.forEach(former -> joinAnew(former, former.votes() ? Role.MANAGER : Role.WORKER));
    backup
        .nodes()
        .keys()
        .filter(id -> world.hostOf(id).isEmpty())
        .forEach(id ->
            operator.achieve(
                "removal of " + id,
                state -> !state.nodes().contains(id),
                _ -> NodeCommands.remove(id.value(), true)));
    // A worker whose clock is set back before it follows would refuse the restore.
    world.await(
        "workers of the restored swarm",
        2 * Budgets.OTHER_EPOCH,
        () ->
            world
                .leader()
                .filter(leader -> leader.connected().size() == world.hosts().size())
                .isPresent());
  }

  /** Repeats the writes that the surviving manager may have missed. */
  private void wantAgain() {
    operator.create(SERVICE, replicas);
    operator.scale(SERVICE, replicas);
    createOthers();
  }

  void joinAnew(SimHost former, Role role) {
    boolean removedFirst = world.workDice().chance(0.5);
    if (removedFirst) {
      operator.removeNode(former);
    }
    world.swarm().rejoinWithoutData(former, role);
    if (!removedFirst) {
      operator.removeNode(former);
    }
    world.forget(former);
  }

  private Duration anyTime(Dice dice) {
    return Duration.ofMinutes(dice.between(-skew.toMinutes(), skew.toMinutes()));
  }

  private void cut(Runnable how, SimHost host, long lasts) {
    how.run();
    world.pass(lasts);
    world.trouble().plugIn(host);
  }

  private void scaleOrDrain(SimHost host) {
    Dice dice = world.workDice();
    if (dice.chance(0.5)) {
      replicas = dice.between(0, 20);
      operator.scale(SERVICE, replicas);
    } else {
      operator.availability(
          host, dice.oneOf(List.of(Availability.DRAIN, Availability.PAUSE, Availability.ACTIVE)));
    }
  }

  /** Ends all faults and waits until every machine has a session. */
  public void heal() {
    world.faults().heal();
    world.passPauses();
    world.hosts().forEach(world.trouble()::plugIn);
    world.hosts().forEach(host -> host.engine().answerAgain());
    world.pass(Budgets.SESSION + (world.log().epochCount() > 1 ? Budgets.OTHER_EPOCH : 0));
    for (SimHost host : world.hosts()) {
      operator.availability(host, Availability.ACTIVE);
    }
    operator.awaitSessions(world.hosts().toArray(SimHost[]::new));
  }

  /** Ends all faults and waits until exactly the desired tasks run. */
  void healAndSettle() {
    heal();
    operator.awaitRunning(
        SERVICE, replicas, Budgets.LEADER + Budgets.DOWN + Budgets.STUCK + Budgets.ATTEMPTS);
    world.invariants().settled(Operator.service(world.state(), SERVICE).id());
    world.requireEqualReplicas();
    world.await(
        "agents that know their roles and all managers",
        Budgets.SESSION,
        () ->
            world
                .leader()
                .filter(leader -> world.hosts().stream().allMatch(leader::hasToldRoles))
                .isPresent());
  }

  /** Waits until the failing service has used up its restarts and the published one runs. */
  void settleOthers() {
    operator.awaitRunning(PUBLISHED, PUBLISHED_REPLICAS, Budgets.STUCK + Budgets.ATTEMPTS);
    world.await(
        "end of " + FAILING,
        Budgets.STUCK + Budgets.ATTEMPTS,
        () ->
            world.leader().isPresent()
                && world.state().tasksOf(Operator.service(world.state(), FAILING).id()).stream()
                    .allMatch(task -> task.state().isTerminal()));
    world.invariants().settled(Operator.service(world.state(), PUBLISHED).id());
  }
}
