package dev.waggle.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.adapter.host.LocalHost;
import dev.waggle.manager.adapter.images.BlobStore;
import dev.waggle.manager.adapter.images.LayerFiles;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.StackContent;
import dev.waggle.model.stack.StackSource;
import dev.waggle.sim.check.PolicyCheck;
import dev.waggle.sim.check.Step;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deploys and rolls back a stack while leaders die. Each object shows its stack file version. */
class StacksSimTest {
  private static final int RUNS = 8;
  private static final int STEPS = 12;

  private static final String FILE =
      """
      services:
        db: {image: "alpine:%1$s", secrets: [key]}
        web: {image: "alpine:%1$s", secrets: [key], depends_on: [db], deploy: {replicas: 2}}
        x%1$s: {image: "alpine:%1$s", secrets: [%2$s]}
      secrets:
        key: {environment: KEY}
        absent: {external: true}
      """;

  @Test
  @Tag(SeedShare.TAG)
  void each_state_has_one_whole_edition_and_the_last_one_converges() {
    Seeds.tryShare(RUNS, seed -> run(new Simulation(seed), command -> command));
  }

  @Test
  void a_refused_deploy_whose_first_writes_stay_is_caught() {
    PlantedBugsSimTest.find(
        "mixed editions", seed -> run(new Simulation(seed), StacksSimTest::ignoringRefusal));
  }

  private static Command<String> ignoringRefusal(Command<?> command) {
    return (draft, context) -> {
      try {
        return Verdict.accepted(command.decide(draft, context).toString());
      } catch (RejectedException refused) {
        return Verdict.accepted(refused.getMessage());
      }
    };
  }

  private static Simulation run(Simulation world, UnaryOperator<Command<?>> planted) {
    world.beginNetworks();
    Workload work = new Workload(world);
    work.begin(0, 1);
    world.invariants().add(new Whole(world));
    world.faults().everything().with(Fault.LEADER_CHANGE, 0.02);
    for (int step = 1; step <= STEPS; step++) {
      int edition = step;
      if (world.workDice().chance(0.3)) {
        work.trouble();
      }
      if (world.workDice().chance(0.3)) {
        work.operator().attempt("rollback", _ -> Operator.stackRollback("shop"));
      } else {
        String secret = world.workDice().chance(0.2) ? "absent" : "key";
        work.operator()
            .attempt("deploy " + edition, state -> planted.apply(deploy(state, edition, secret)));
      }
      world.pass(world.workDice().between(0, 20_000));
    }
    work.healAndSettle();
    rollOut(work.operator(), 0);
    world.requireEqualReplicas();
    return world;
  }

  private static Command<?> deploy(ClusterState state, int edition, String secret) {
    StackSource source =
        KeptSource.NONE
            .source()
            .withFiles(
                Map.of("compose.yaml", Payload.of(FILE.formatted(edition, secret).getBytes(UTF_8))))
            .withVariables(Map.of("KEY", "alpine:" + edition));
    StackFiles files =
        StackFiles.load(
            new Stack(state, "shop"),
            DeployRequest.of(source)
                .withPrune(true)
                .withResolveImage(Optional.of(DeployRequest.ResolveImage.NEVER)));
    return files.command(
        files.desired(
            new LocalHost(Optional.empty(), "sim", Path.of("")),
            (_, _) -> Inventory.NONE,
            new LayerFiles(new BlobStore(Path.of("no images")))));
  }

  private record Whole(Simulation world) implements PolicyCheck {
    @Override
    public void applied(Step step) {
      requireWhole(world, step.after());
    }

    @Override
    public void restored(ClusterState state, Instant now) {
      requireWhole(world, state);
    }
  }

  private static void requireWhole(Simulation world, ClusterState state) {
    Stack stack = new Stack(state, "shop");
    StackContent content = stack.content();
    List<String> marks = new ArrayList<>();
    state.secretNamed("shop_key").ifPresent(key -> marks.add(text(key)));
    for (ServiceSpec spec : content.services()) {
      ContainerSpec container = spec.taskTemplateOrEmpty().containerOrEmpty();
      marks.add(container.imageOrEmpty());
      marks.add(
          text(UsedPayloads.secret(state, container.secretsOrEmpty().getFirst()).orElseThrow()));
    }
    world
        .invariants()
        .require(
            marks.isEmpty() || (marks.size() == 7 && Set.copyOf(marks).size() == 1),
            "mixed editions: " + marks);
    world
        .invariants()
        .require(
            stack.newest().map(newest -> newest.content().equals(content)).orElse(marks.isEmpty()),
            "the newest revision is not what was written");
    state
        .stackRevisions()
        .forEach(revision ->
            revision
                .content()
                .payloads()
                .forEach(owned ->
                    world
                        .invariants()
                        .require(
                            StackPayloads.of(state, owned).isPresent(),
                            "a revision has lost its secret")));
  }

  private static String text(Secret secret) {
    return new String(secret.spec().data().orElseThrow().bytes(), UTF_8);
  }

  @Test
  void a_restored_swarm_rolls_back_to_a_revision_of_its_backup() {
    Simulation world = new Simulation(1);
    world.beginNetworks();
    Workload work = new Workload(world);
    work.begin(0, 0);
    rollOut(work.operator(), 1);
    rollOut(work.operator(), 2);
    work.restore(world.state(), _ -> {});
    work.operator()
        .achieve(
            "rollback",
            state -> state.serviceNamed("shop_x1").isPresent(),
            _ -> Operator.stackRollback("shop"));
    requireWhole(world, world.state());
  }

  private static void rollOut(Operator operator, int edition) {
    operator.achieve(
        "deploy " + edition,
        state -> state.serviceNamed("shop_x" + edition).isPresent(),
        state -> deploy(state, edition, "key"));
    Simulation world = operator.world();
    world.await(
        "a converged stack",
        300_000,
        () -> world.state().revisionsOf("shop").getFirst().hasConverged());
  }
}
