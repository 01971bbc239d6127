package dev.waggle.sim.release;

import static dev.waggle.sim.check.ReleaseFacts.image;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.usage.Use;
import dev.waggle.sim.Workload;
import dev.waggle.sim.agent.Flaw;
import dev.waggle.sim.agent.SimRegistry;
import dev.waggle.sim.check.DataChecks;
import dev.waggle.sim.check.HarmChecks;
import dev.waggle.sim.check.JobChecks;
import dev.waggle.sim.check.PolicyChecks;
import dev.waggle.sim.check.ReleaseFacts;
import dev.waggle.sim.check.ReleaseFacts.Seen;
import dev.waggle.sim.check.RollbackChecks;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** A team that ships good and bad releases of the shop, while machines and leaders fail. */
final class ReleaseWorkload {

  private static final List<String> RELEASED =
      List.of(
          Shop.DB,
          JobChecks.MIGRATION,
          JobChecks.MIGRATION,
          Shop.WEB,
          Shop.WEB,
          Shop.WORKER,
          Shop.WORKER,
          Shop.REPORT);

  private final Simulation world;
  private final Dice dice;
  private final Workload work;
  private final Operator operator;
  private final Shop shop;
  private final ReleaseFacts facts;
  private final Pipeline pipeline;
  private final Aftermath aftermath;
  private boolean rolledBack;

  ReleaseWorkload(Simulation world) {
    this.world = world;
    dice = world.workDice();
    work = new Workload(world, Duration.ZERO);
    operator = work.operator();
    shop = new Shop(dice);
    facts = new ReleaseFacts(world);
    pipeline = new Pipeline(operator, facts);
    aftermath = new Aftermath(world, facts);
    PolicyChecks.with(
        world,
        facts,
        pipeline,
        new HarmChecks(world, facts),
        new RollbackChecks(world, facts),
        new JobChecks(world, facts),
        new DataChecks(world));
  }

  Set<Seen> run() {
    begin();
    round(dice.oneOf(RELEASED));
    end();
    return facts.seen();
  }

  private void begin() {

    world.beginLarge(); // other simulations compare whole states, which is slow
    work.begin(0, 0);
    operator.cleanUpAfter(Duration.ofMinutes(1));
    renewLogin();
    replaceKey();
    RELEASED.stream().distinct().forEach(name -> shop.commit(name, Flaw.NONE));
    pipeline.deploy(shop.request().withProfiles(List.of("debug")), false);
    aftermath.requireConverged();
  }

  /** Most steps aim at one service, so that they meet. */
  private void round(String focus) {
    if (dice.chance(0.5)) {
      world.faults().everything();
      work.calmLeaders();
    }
    world.load().set(service(Shop.WEB).id(), Use.of(dice.between(1, 3) * Shop.TASK_NANO_CPUS, 0));
    release(focus);
    for (long left = dice.between(1, 6); left > 0; left--) {
      world.pass(dice.between(0, dice.oneOf(List.of(1_000, 15_000, 60_000))));
      step(dice.chance(0.8) ? focus : dice.oneOf(RELEASED));
    }
    long calmSince = world.now();
    work.heal();
    renewLogin();
    aftermath.requireCronRun(calmSince);
    aftermath.requireWhole();
    if (dice.chance(0.5)) {
      aftermath.requireGrowth(rolledBack);
    }
  }

  private void step(String name) {
    SimHost host = dice.oneOf(world.hosts());
    switch ((int) dice.between(0, 15)) {
      case 0 -> work.trouble(host);
      case 1 -> work.depose();
      case 2 -> world.trouble().reboot(host, Budgets.DOWN);
      case 3 -> operator.availability(host, Availability.DRAIN);
      case 4 -> drainInTurn();
      case 5 -> replaceKey();
      case 6 -> {
        world.registry().expireToken();
        world.trace().line("registry", "the token expires");
        release(name);
      }
      case 7 -> {
        rolledBack = true;
        operator.attempt("stack rollback", _ -> Operator.stackRollback(Shop.NAME));
      }
      case 8 -> rollBack(service(name));
      case 9 -> {
        // Always another count: an unchanged spec resumes a paused update, as in Docker.
        long replicas = 2 + (service(Shop.WORKER).spec().replicas() + dice.between(-1, 1)) % 4;
        change(Shop.WORKER, replicas + " replicas", spec -> spec.withReplicas(replicas));
      }
      case 10 -> deploy(); // the CI job is run again
      default -> release(name);
    }
  }

  private void release(String name) {
    Flaw flaw = dice.chance(0.25) ? Flaw.NONE : dice.oneOf(flawsOf(name));
    if (dice.chance(0.4)) {
      String image = shop.build(name, flaw);
      change(
          name,
          image,
          spec -> {
            TaskSpec task = spec.taskTemplateOrEmpty();
            return spec.withTaskTemplate(
                task.withContainerSpec(task.containerOrEmpty().withImage(image))
                    .withPlacement(
                        task.placementOrDefault().withConstraints(List.of(Shop.constraint(flaw)))));
          });
    } else {
      commitGoodImages();
      shop.commit(name, flaw);
      deploy();
    }
  }

  private static List<Flaw> flawsOf(String name) {
    Flaw last =
        name.equals(Shop.REPORT)
            ? Flaw.HUNG
            : name.equals(JobChecks.MIGRATION) ? Flaw.SLOW : Flaw.NOWHERE;
    return List.copyOf(EnumSet.range(Flaw.MISSING, last));
  }

  /** The database gets a new image only if it needs one. */
  private void commitGoodImages() {
    RELEASED.stream()
        .distinct()
        .filter(name -> !name.equals(Shop.DB) || !shop.flawOf(name).works())
        .forEach(name -> shop.commit(name, Flaw.NONE));
  }

  private void deploy() {
    pipeline.deploy(
        shop.request()
            .withResolveImage(
                Optional.of(DeployRequest.ResolveImage.NEVER).filter(_ -> dice.chance(0.5))),
        dice.chance(0.3));
  }

  private void change(String name, String what, UnaryOperator<ServiceSpec> change) {
    operator.attempt(
        name + " gets " + what, state -> Operator.changed(Operator.service(state, name), change));
  }

  /** Leaves out a rollback that asks for a bad release in place of a good one, or resumes it. */
  private void rollBack(Service service) {
    String from = ReleaseFacts.image(service.spec());
    String to = service.previousSpec().map(ReleaseFacts::image).orElse(from);
    if (Flaw.of(to).works() || !(Flaw.of(from).works() || to.equals(from))) {
      rolledBack = true;
      operator.attemptRollback(service.name());
    }
  }

  private void drainInTurn() {
    for (SimHost host : world.hosts()) {
      operator.availability(host, Availability.DRAIN);
      world.pass(8_000);
      operator.availability(host, Availability.ACTIVE);
    }
  }

  private void renewLogin() {
    operator.logIn(SimRegistry.PRIVATE, world.registry().account());
  }

  private void replaceKey() {
    operator.attempt(
        "a new key",
        _ ->
            SecretCommands.create(
                Operator.replacing(
                    "key", Map.of(), Payload.of(("key " + world.now()).getBytes(UTF_8)))));
  }

  private void end() {
    boolean expired = dice.chance(0.3);
    if (expired) {
      world.registry().expireToken();
    }
    Optional<Long> before = aftermath.crowding();
    long since = world.now();
    commitGoodImages();
    pipeline.deploy(shop.request(), expired);
    aftermath.requireConverged();
    facts.count(Seen.LOGIN_BESIDE_EXPIRED_SECRET, expired);
    world
        .invariants()
        .require(
            before.isEmpty() || aftermath.crowding().orElse(0L) <= before.get(),
            "an update spoils the spread");
    facts.count(Seen.SPREAD_KEPT, before.equals(Optional.of(1L)));
    aftermath.await(
        "the service of an inactive profile is gone", () -> facts.serving(Shop.DEBUG) == 1);
    facts.count(Seen.PROFILE_SPARED, true);
    aftermath.requireCronRun(since);
    world.requireEqualReplicas();
  }

  private Service service(String name) {
    return Operator.service(world.state(), name);
  }
}
