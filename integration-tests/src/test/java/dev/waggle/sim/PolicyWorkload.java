package dev.waggle.sim;

import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.policy.MoveSupervisor;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.PolicySpecs.Policy;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.check.PinChecks;
import dev.waggle.sim.check.PolicyCheck;
import dev.waggle.sim.check.PolicyChecks;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** An operator who changes services with policies at random, while machines and leaders fail. */
final class PolicyWorkload {
  private static final int STEPS = 24;
  private static final Duration SKEW = Duration.ofMinutes(2);

  /** Enough time for a chain of four updates, or for a series of rebalancing moves. */
  private static final long SETTLES_WITHIN = 900_000;

  private final Simulation world;
  private final Dice dice;
  private final Workload work;
  private final Operator operator;
  private final PolicyChecks checks;
  private final Set<Policy> policies;
  private final List<ServiceSpec> specs;
  private long tag;

  PolicyWorkload(Simulation world, Set<Policy> policies) {
    this(world, policies, UnaryOperator.identity());
  }

  PolicyWorkload(Simulation world, Set<Policy> policies, UnaryOperator<ServiceSpec> adapt) {
    this.world = world;
    this.dice = world.workDice();
    this.work = new Workload(world, SKEW);
    this.operator = work.operator();
    this.checks = new PolicyChecks(world);
    this.policies = policies;
    this.specs = new PolicySpecs(dice).of(policies).stream().map(adapt).toList();
  }

  Set<PolicyChecks.Situation> run() {
    work.begin(2, 2);
    work.managers()
        .forEach(host ->
            host.setClock(
                1, Duration.ofSeconds(dice.between(-SKEW.toSeconds(), SKEW.toSeconds()))));
    boolean moves = policies.contains(Policy.REBALANCE);
    if (moves) {
      operator.attempt(
          "rebalance",
          _ ->
              new SettingsChange(
                      Optional.empty(),
                      Optional.of(dice.chance(0.8)),
                      Optional.empty(),
                      Optional.empty(),
                      Optional.empty(),
                      Optional.empty(),
                      Optional.empty(),
                      Optional.empty(),
                      Optional.empty())
                  .command());
      work.workers().forEach(host -> operator.availability(host, Availability.PAUSE));
    }
    shuffled(specs).forEach(operator::create);
    work.workers().forEach(host -> operator.availability(host, Availability.ACTIVE));
    world.passUntil(moves ? 90_000 : 0, () -> !world.state().movingTasks().isEmpty());
    world.faults().everything();
    if (moves) {
      // A move needs a minute under one leader, and with all tasks running.
      work.calmLeaders();
      world.faults().with(Fault.START_FAILED, 0.05);
    }
    steps(STEPS / 2);
    if (moves && world.seed() % 2 == 0) {
      drainWhilePullsStall(Scenarios.busiest(world.hosts()));
    }
    ClusterState backup = world.state();
    steps(STEPS / 4);
    if (world.seed() % 3 == 0) {
      work.restore(backup, checks::restored);
    }
    steps(STEPS / 4);
    settle();
    if (specs.stream().anyMatch(PolicyWorkload::isLimited)) {
      drainTwoNodes();
    }
    return checks.reached();
  }

  private void steps(int count) {
    for (int i = 0; i < count; i++) {
      // Moves are short, so faults must be aimed at them.
      world.passUntil(
          dice.between(0, dice.oneOf(List.of(500, 5_000, 40_000))),
          () -> !world.state().movingTasks().isEmpty());
      world.pass(dice.between(0, 1_000));
      List<Task> moving = world.state().movingTasks();
      if (moving.isEmpty() || dice.chance(0.3)) {
        step(dice.oneOf(specs).nameOrEmpty(), dice.oneOf(world.hosts()));
      } else {
        Task next = dice.oneOf(moving);
        Task task =
            world
                .state()
                .tasks()
                .get(next.runningMove().orElseThrow().from())
                .filter(_ -> dice.chance(0.5))
                .orElse(next);
        SimHost host = task.nodeId().flatMap(world::hostOf).orElse(world.hosts().getFirst());
        if (dice.chance(0.4)) {
          host.engine().lose(task.id());
        } else {
          step(serviceOf(next), host);
        }
      }
    }
  }

  private void step(String service, SimHost host) {
    switch ((int) dice.between(0, 11)) {
      case 0, 1, 2 -> work.trouble(host);
      case 3 -> work.depose();
      case 4, 5 -> drainOrActivate(host);
      case 6 -> {
        if (policies.contains(Policy.PINS)) {
          movePin(host);
        }
      }
      case 7 ->
          deploy(
              specs.stream()
                  .filter(spec ->
                      spec.nameOrEmpty().equals(service)
                          || spec.nameOrEmpty().startsWith(PolicySpecs.STACK))
                  .toList());
      default -> change(service);
    }
  }

  private void drainOrActivate(SimHost host) {
    List<SimHost> closed =
        world.hosts().stream()
            .filter(one ->
                Operator.node(world.state(), one).spec().availabilityOrDefault()
                    != Availability.ACTIVE)
            .toList();
    if (dice.chance(0.4 * closed.size())) {
      operator.availability(dice.oneOf(closed), Availability.ACTIVE);
      return;
    }
    operator.availability(host, Availability.DRAIN);
  }

  /** Drains a node while no new task can start. Halfway, changes the leader and a service. */
  private void drainWhilePullsStall(SimHost host) {
    long limit = MoveSupervisor.DRAIN_TIMEOUT.toMillis();
    long stall = limit + 3 * PolicyCheck.REACTS_WITHIN;
    world.hosts().forEach(one -> one.engine().stallPulls(stall));
    operator.availability(host, Availability.DRAIN);
    world.pass(limit / 2);
    work.depose();
    world.state().movingTasks().stream().findFirst().ifPresent(next -> change(serviceOf(next)));
    world.passUntil(stall - limit / 2, () -> world.state().movingTasks().isEmpty());
  }

  private String serviceOf(Task task) {
    return world.state().specOf(task).orElseThrow().serviceName();
  }

  /** Deploys the services in random order, as {@code stack deploy} does. */
  private void deploy(List<ServiceSpec> some) {
    tag++;
    for (ServiceSpec spec : shuffled(some)) {
      String good = spec.isJob() && dice.chance(0.4) ? SimEngine.LASTING : "alpine";
      String image =
          (dice.chance(0.15) ? dice.oneOf(List.of(SimEngine.MISSING, SimEngine.CRASHING)) : good)
              + ":"
              + tag;
      write(spec, image, now -> PolicySpecs.withImage(now, image));
      world.pass(dice.between(0, 3_000));
    }
  }

  private void change(String name) {
    specs.stream().filter(spec -> spec.nameOrEmpty().equals(name)).forEach(this::change);
  }

  private void change(ServiceSpec spec) {
    String name = spec.nameOrEmpty();
    long kind = dice.between(0, 9);
    if (kind == 0) {
      operator.remove(name);
      deploy(List.of(spec));
    } else if (kind < 3) {
      operator.attempt(
          "rollback of " + name,
          state ->
              state
                  .serviceNamed(name)
                  .<Command<?>>map(service ->
                      ServiceCommands.rollback(name, Operator.updateOf(service, service.spec())))
                  .orElse(ServiceCommands.create(spec, Optional.empty())));
    } else if (kind < 6 || spec.isGlobal()) {
      deploy(List.of(spec));
    } else if (spec.isReplicated()) {
      long replicas = dice.between(0, 2 * spec.replicas());
      write(spec, replicas + " replicas", now -> now.withReplicas(replicas));
    } else if (kind < 8 && spec.labelsOrEmpty().containsKey(Label.CRON.key())) {
      write(spec, "another schedule", new PolicySpecs(dice)::scheduled);
    } else {
      write(
          spec,
          "force",
          now ->
              now.withTaskTemplate(now.taskTemplateOrEmpty().withForceUpdate(Optional.of(++tag))));
    }
  }

  /** Each write changes a label, so that the checks see it. */
  private void write(ServiceSpec spec, String what, UnaryOperator<ServiceSpec> change) {
    operator.attempt(
        spec.nameOrEmpty() + " gets " + what,
        state ->
            state
                .serviceNamed(spec.nameOrEmpty())
                .<Command<?>>map(service ->
                    Operator.changed(
                        service,
                        now ->
                            PolicySpecs.with(change.apply(now), "at", Long.toString(world.now()))))
                .orElseGet(() -> ServiceCommands.create(change.apply(spec), Optional.empty())));
  }

  /** Removes a worker with its pins, or moves a volume as the manual says. */
  private void movePin(SimHost host) {
    if (!host.votes() && dice.chance(0.5)) {
      work.joinAnew(host, Role.WORKER);
      return;
    }
    String volume = "shard-1";
    operator.remove(PolicySpecs.SHARDS);
    if (world.passUntil(
        Budgets.ATTEMPT,
        () ->
            world.state().retainedSpecs().stream()
                .noneMatch(spec -> spec.serviceName().equals(PolicySpecs.SHARDS)))) {
      PinChecks.holders(world.state(), volume)
          .forEach(node -> operator.label(node, PinChecks.PIN + volume, Optional.empty()));
      host.volumes().fill(volume);
      pin(host, volume);
    }
    deploy(specs.stream().filter(spec -> spec.nameOrEmpty().equals(PolicySpecs.SHARDS)).toList());
  }

  private void pin(SimHost host, String volume) {
    operator.label(host.id(), PinChecks.PIN + volume, Optional.of("here"));
    checks.pins().copied(volume, host.id());
  }

  /** A removed node or a restore may leave copies without a pin. Only an operator can choose. */
  private void chooseAmongCopies() {
    world.hosts().stream()
        .flatMap(host -> host.volumes().names().stream())
        .distinct()
        .toList()
        .forEach(volume -> {
          List<SimHost> copies =
              world.hosts().stream().filter(host -> host.volumes().hasData(volume)).toList();
          if (copies.size() > 1
              && world.state().tasks().stream()
                  .filter(Invariants::wanted)
                  .anyMatch(task ->
                      task.status().err().orElse("").contains("each have volume " + volume))) {
            pin(dice.oneOf(copies), volume);
          }
        });
  }

  /** Heals the swarm, deploys a working image, and asserts that all services converge. */
  private void settle() {
    work.heal();
    String image = "alpine:" + ++tag;
    for (ServiceSpec spec : shuffled(specs)) {
      // A new release would spread a service by itself.
      if (spec.isJob()
          || spec.nameOrEmpty().startsWith(PolicySpecs.STACK)
          || world.state().serviceNamed(spec.nameOrEmpty()).filter(this::isWell).isEmpty()) {
        write(spec, image, _ -> PolicySpecs.withImage(spec, image));
      }
    }
    world.passUntil(
        SETTLES_WITHIN,
        () -> {
          chooseAmongCopies();
          return unrest().isEmpty();
        });
    world.invariants().require(unrest().isEmpty(), () -> "no rest: " + unrest());
    world.requireEqualReplicas();
  }

  private static boolean isLimited(ServiceSpec spec) {
    return spec.labelsOrEmpty().containsKey(Label.MAX_UNAVAILABLE.key());
  }

  /** Without faults, drains and updates that share a limit all finish. */
  private void drainTwoNodes() {
    List<SimHost> drained = new ArrayList<>(world.hosts());
    while (drained.size() > 2) {
      drained.remove(dice.oneOf(drained));
    }
    drained.forEach(host -> operator.availability(host, Availability.DRAIN));
    String image = "alpine:" + ++tag;
    specs.stream()
        .filter(spec -> isLimited(spec) && dice.chance(0.3))
        .forEach(spec -> write(spec, image, now -> PolicySpecs.withImage(now, image)));
    requireFinished(drained);
    while (!drained.isEmpty()) {
      operator.availability(drained.removeFirst(), Availability.ACTIVE);
      requireFinished(drained);
    }
  }

  private void requireFinished(List<SimHost> drained) {
    world.passUntil(SETTLES_WITHIN, () -> unfinished(drained).isEmpty());
    world
        .invariants()
        .require(unfinished(drained).isEmpty(), () -> "waits for ever: " + unfinished(drained));
  }

  /** Only a replica whose data is on a drained node may hold up the others of its service. */
  private List<String> unfinished(List<SimHost> drained) {
    ClusterState state = world.state();
    List<String> names = new ArrayList<>();
    for (Service service : state.services()) {
      List<Task> wanted = state.streamTasksOf(service.id()).filter(Invariants::wanted).toList();
      boolean stays =
          drained.stream()
              .flatMap(host -> state.tasksOn(host.id()).stream())
              .anyMatch(wanted::contains);
      boolean awaitsData =
          !drained.isEmpty()
              && wanted.stream()
                  .anyMatch(task -> task.status().err().orElse("").endsWith("is drained"));
      if (isLimited(service.spec()) && !awaitsData && (stays || !isWell(service))) {
        names.add(service.name());
      }
    }
    return names;
  }

  private Optional<String> unrest() {
    return world.state().services().stream()
        .filter(service -> !isWell(service))
        .findFirst()
        .map(service -> service.name() + " " + service.updateStatus())
        .or(() -> checks.rebalance().unrest(world.state()));
  }

  private boolean isWell(Service service) {
    ClusterState state = world.state();
    ServiceSpec spec = service.spec();
    List<Task> wanted = state.tasksOf(service.id()).stream().filter(Invariants::wanted).toList();
    long count = spec.isJob() ? 0 : spec.isGlobal() ? state.nodes().size() : spec.replicas();
    return service.hold().isEmpty()
        && service.cron().flatMap(CronState::run).isEmpty()
        && service.bookkeeping().updateRun().isEmpty()
        && spec.taskTemplateOrEmpty().containerOrEmpty().imageOrEmpty().startsWith("alpine")
        && wanted.size() == count
        && wanted.stream()
            .allMatch(task ->
                task.state() == TaskState.RUNNING && !TaskStaleness.isDirty(state, service, task));
  }

  private List<ServiceSpec> shuffled(List<ServiceSpec> some) {
    List<ServiceSpec> order = new ArrayList<>();
    some.forEach(spec -> order.add((int) dice.between(0, order.size()), spec));
    return order;
  }
}
