package dev.waggle.sim;

import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.TokenRotation;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.cluster.OrchestrationConfig;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.check.DataChecks;
import dev.waggle.sim.check.PinChecks;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An operator who replaces the tasks of databases in every way, while their hosts fail. */
final class DataWorkload {
  private static final int STEPS = 20;
  private static final String DB = "db";
  private static final String SCRATCH = "scratch";
  private static final String BANNED = "banned";

  private final Simulation world;
  private final Dice dice;
  private final Workload work;
  private final Operator operator;
  private final List<ServiceSpec> specs;
  private long tag;

  DataWorkload(Simulation world) {
    this.world = world;
    this.dice = world.workDice();
    this.work = new Workload(world);
    this.operator = work.operator();
    PolicySpecs any = new PolicySpecs(dice);
    this.specs =
        Stream.of(
                PolicySpecs.pinned(any.service(DB, 1), DB),
                PolicySpecs.mounting(PolicySpecs.job("backup", 1, 0), DB),
                PolicySpecs.mounting(PolicySpecs.withOwnCommand(any.service("admin", 1)), DB),
                PolicySpecs.pinned(any.service("shards", 2), "shard-{{.Task.Slot}}"),
                PolicySpecs.pinned(any.service(SCRATCH, 1), SCRATCH))
            .map(this::evictable)
            .toList();
  }

  private ServiceSpec evictable(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    ServiceSpec placed =
        spec.withTaskTemplate(
            task.withPlacement(
                task.placementOrDefault()
                    .withConstraints(Optional.of(List.of("node.labels." + BANNED + "!=yes")))));
    return world.has(Bug.START_FIRST_OVERLAPS) && !spec.labelsOrEmpty().isEmpty()
        ? PolicySpecs.labelled(placed, "volumes", "pinned-overlap")
        : placed;
  }

  Map<DataChecks.Seen, Integer> run() {
    return run(Runnable::run);
  }

  /** Moves volumes between and during the steps. Returns how the moves have ended. */
  Set<String> runWithMoves() {
    SimMoves moves = new SimMoves(world);
    run(step -> {
      if (dice.chance(0.3)) {
        step.run();
      }
      moves.move(
          dice.oneOf(List.of(DB, DB, "shard-1", "shard-2")),
          () -> {
            step.run();
            linger();
          });
    });
    return moves.outcomes();
  }

  private Map<DataChecks.Seen, Integer> run(Consumer<Runnable> aroundStep) {
    DataChecks checks = new DataChecks(world);
    world.invariants().add(checks);
    work.begin(1, 0);
    limitHistory(dice.oneOf(List.of(0L, 1L, 5L)));
    world.faults().everything().with(Fault.SLOW_STOP, 0.25);
    work.calmLeaders();
    createBeside(List.of(DB, "shard-2"), specs);
    for (int i = 0; i < STEPS; i++) {
      linger();
      aroundStep.accept(() -> step(dice.oneOf(specs)));
    }
    settle();
    return checks.seen();
  }

  private void limitHistory(long limit) {
    operator.achieve(
        "a history of " + limit,
        state -> state.cluster().orElseThrow().spec().taskHistoryRetentionLimit() == limit,
        state -> {
          Cluster cluster = state.cluster().orElseThrow();
          return ClusterCommands.update(
              cluster.version().index(),
              cluster
                  .spec()
                  .withOrchestration(
                      Optional.of(new OrchestrationConfig(Optional.of(limit), Extra.NONE))),
              TokenRotation.NONE);
        });
  }

  /** Creates the services. Their volumes may already exist on a host, which may be cut off. */
  private void createBeside(List<String> volumes, List<ServiceSpec> services) {
    SimHost box = dice.oneOf(world.hosts());
    volumes.stream()
        .filter(volume -> !isPinned(volume) && dice.chance(0.6))
        .forEach(box.volumes()::fill);
    if (dice.chance(0.5)) {
      whileCutOff(box, () -> services.forEach(operator::create));
    } else {
      services.forEach(operator::create);
    }
  }

  private void step(ServiceSpec spec) {
    SimHost host =
        dice.oneOf(
            Stream.concat(hostsOf(spec.nameOrEmpty()), Stream.of(dice.oneOf(world.hosts())))
                .toList());
    switch ((int) dice.between(0, 11)) {
      case 0, 1 -> work.trouble(host);
      case 2 -> work.depose();
      case 3, 4 -> whileCutOff(host, () -> change(spec));
      case 5 -> {
        operator.label(host.id(), BANNED, Optional.of("yes"));
        linger();
        operator.label(host.id(), BANNED, Optional.empty());
      }
      case 6 -> {
        operator.availability(host, Availability.DRAIN);
        linger();
        operator.availability(host, Availability.ACTIVE);
      }
      case 7 -> startAfresh();
      default -> change(spec);
    }
  }

  private void change(ServiceSpec spec) {
    String name = spec.nameOrEmpty();
    long kind = dice.between(0, 4);
    // Keep db or its pin, or nothing ties the other users of its volume to a node.
    if (kind == 0 && (!name.equals(DB) || isPinned(DB))) {
      operator.remove(name);
      linger();
      operator.create(spec);
    } else if (kind == 1 && !spec.isJob()) {
      operator.scale(name, 0);
      linger();
      operator.scale(name, spec.replicas());
    } else {
      release(name, dice.chance(0.2) ? SimEngine.CRASHING : "alpine");
    }
  }

  private void release(String name, String repository) {
    String image = repository + ":" + ++tag;
    operator.attempt(
        name + " gets " + image,
        state ->
            Operator.changed(
                Operator.service(state, name), spec -> PolicySpecs.withImage(spec, image)));
  }

  /** Removes a service and its volume, and recreates it before or after its pin is removed. */
  private void startAfresh() {
    operator.remove(SCRATCH);
    world.pass(Budgets.ATTEMPT);
    boolean unused =
        hostsOf(SCRATCH).findAny().isEmpty()
            && world.state().retainedSpecs().stream()
                .noneMatch(spec -> spec.serviceName().equals(SCRATCH));
    if (unused) {
      world.trace().line("operator", "removes the volume " + SCRATCH);
      world.hosts().forEach(host -> host.volumes().remove(SCRATCH));
      world.pass(dice.between(0, 40_000));
    }
    createBeside(
        unused ? List.of(SCRATCH) : List.of(),
        specs.stream().filter(spec -> spec.nameOrEmpty().equals(SCRATCH)).toList());
  }

  private void whileCutOff(SimHost host, Runnable meanwhile) {
    world.trouble().cutOff(host);
    linger();
    meanwhile.run();
    linger();
    world.trouble().plugIn(host);
  }

  private void linger() {
    world.pass(dice.between(0, dice.oneOf(List.of(300, 5_000, 30_000))));
  }

  private boolean isPinned(String volume) {
    return !PinChecks.holders(world.state(), volume).isEmpty();
  }

  private Stream<SimHost> hostsOf(String service) {
    return world.hosts().stream()
        .filter(host ->
            host.containers().running().stream()
                .flatMap(task -> host.volumes().writer(task).stream())
                .anyMatch(writer -> writer.service().equals(service)));
  }

  /** Heals the swarm and asserts that all services run again without manual repair. */
  private void settle() {
    work.heal();
    specs.forEach(spec -> release(spec.nameOrEmpty(), "alpine"));
    long budget = 2 * SimEngine.SLOW_STOP_TAKES + Budgets.ATTEMPTS;
    for (ServiceSpec spec : specs) {
      operator.awaitRunning(spec.nameOrEmpty(), spec.isJob() ? 0 : spec.replicas(), budget);
    }
    world.requireEqualReplicas();
  }
}
