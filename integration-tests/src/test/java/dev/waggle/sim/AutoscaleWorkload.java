package dev.waggle.sim;

import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.usage.Use;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.check.AutoscaleChecks;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Loads come and go while an operator deploys and rolls back, and machines and leaders fail. */
final class AutoscaleWorkload {
  private static final List<String> NAMES = List.of("api", "cache");
  private static final int STEPS = 16;
  private static final long CPU = 100_000_000;
  private static final long MEMORY = 100 << 20;

  /** Exceeds the longest scaling delay: task start, averaging, and down-after or cooldown. */
  private static final long REST = 120_000;

  private final Simulation world;
  private final Dice dice;
  private final Workload work;
  private final Operator operator;
  private final AutoscaleChecks checks;

  AutoscaleWorkload(Simulation world) {
    this.world = world;
    this.dice = world.workDice();
    this.work = new Workload(world);
    this.operator = work.operator();
    this.checks = new AutoscaleChecks(world);
    world.invariants().add(checks);
    work.begin(1, 0);
    for (String name : NAMES) {
      operator.create(spec(name));
      load(name);
    }
  }

  private ServiceSpec spec(String name) {
    ServiceSpec spec = Operator.pinging(name, dice.between(1, 14));
    for (String kind :
        name.equals("api")
            ? List.of("cpu")
            : dice.oneOf(List.of(List.of("memory"), List.of("cpu", "memory")))) {
      spec = PolicySpecs.labelled(spec, "autoscale." + kind, dice.between(50, 90) + "%");
    }
    UpdateConfig pace =
        UpdateConfig.DEFAULT
            .withOrder(dice.oneOf(List.of("start-first", "stop-first")))
            .withParallelism(dice.between(2, 4));
    return PolicySpecs.labelled(ranged(spec), "autoscale.down-after", dice.between(30, 40) + "s")
        .withTaskTemplate(
            spec.taskTemplateOrEmpty().withResources(Operator.reserving(Resources.of(CPU, MEMORY))))
        .withUpdateConfig(pace.withFailureAction(dice.oneOf(List.of("pause", "rollback"))))
        .withRollbackConfig(pace);
  }

  private ServiceSpec ranged(ServiceSpec spec) {
    return PolicySpecs.labelled(spec, "autoscale", dice.between(1, 3) + "-" + dice.between(4, 12));
  }

  /** Runs random changes and faults, then heals the swarm and deploys a working image. */
  void chaos() {
    world.faults().everything();
    if (world.seed() % 4 != 3) {
      work.calmLeaders();
    } // scaling down needs a minute under one leader
    for (int i = 0; i < STEPS; i++) {
      step(dice.oneOf(NAMES));
      world.pass(dice.between(0, dice.oneOf(List.of(1_000, 20_000, 90_000))));
    }
    work.heal();
    world.load().oldAgents(List.of());
    NAMES.forEach(name -> release(name, "alpine"));
    await("end of the updates", () -> services().noneMatch(AutoscaleChecks::isUpdating));
  }

  private void step(String name) {
    switch ((int) dice.between(0, 13)) {
      case 0, 1, 2 -> work.trouble();
      case 3 -> work.depose();
      case 4 -> someAgentsAreOld();
      case 5, 6 -> release(name, dice.chance(0.2) ? SimEngine.CRASHING : "alpine");
      case 7, 8 -> write(name, "another range", dice.between(0, 2), this::ranged);
      case 9 -> operator.attemptRollback(name);
      default -> load(name);
    }
  }

  /** Asserts that scaling and log writes stop under constant load. */
  void comesToRest() {
    await("rest", () -> checks.restedFor() > REST && services().allMatch(checks::fits));
    long entries = entries();
    world.pass(REST / 2);
    world.invariants().require(entries() <= entries, "usage alone writes an entry");
  }

  /** Counts log entries, except the one warning of each service beyond its maximum. */
  private long entries() {
    return world.log().size() - services().filter(Service::isBeyondMax).count();
  }

  /** Asserts that no scaling happens when first some, then all usage reports are missing. */
  void losesFigures() {
    someAgentsAreOld();
    world.pass(REST * 2 / 3);
    world.load().oldAgents(world.hosts());
    NAMES.forEach(this::load);
    work.depose();
    world.pass(REST / 2);
    world.invariants().require(checks.restedFor() > 2 * REST, "missing figures cause a step");
    world.requireEqualReplicas();
  }

  Set<AutoscaleChecks.Seen> seen() {
    return checks.seen();
  }

  private void someAgentsAreOld() {
    world.load().oldAgents(world.hosts().stream().filter(_ -> dice.chance(0.3)).toList());
  }

  private void load(String name) {
    long max = dice.oneOf(List.of(1, 5, 10));
    Use load = Use.of(dice.between(0, max * CPU), dice.between(0, max * MEMORY));
    ServiceId id = Operator.service(world.state(), name).id();
    world.load().set(id, load);
    checks.loaded(id, load);
  }

  private void release(String name, String image) {
    write(
        name,
        image,
        dice.between(1, 14),
        spec -> PolicySpecs.withImage(spec, image + ":" + world.now()));
  }

  /** Each write changes a label, so that the checks can tell it from autoscaling. */
  private void write(String name, String what, long count, UnaryOperator<ServiceSpec> change) {
    operator.attempt(
        name + " gets " + what + " and " + count + " replicas",
        state ->
            Operator.changed(
                Operator.service(state, name),
                spec -> {
                  ServiceSpec stamped =
                      PolicySpecs.with(change.apply(spec), "at", "" + world.now());
                  return PolicySpecs.with(stamped, AutoscaleChecks.SENT, "" + count)
                      .withReplicas(count);
                }));
  }

  private Stream<Service> services() {
    return NAMES.stream().map(name -> Operator.service(world.state(), name));
  }

  /** Waits long enough for two steps up, one step down, and a quiet period. */
  private void await(String what, BooleanSupplier condition) {
    world.await(what, 5 * REST, condition);
  }
}
