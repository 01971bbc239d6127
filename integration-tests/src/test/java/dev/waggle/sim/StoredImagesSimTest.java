package dev.waggle.sim;

import static dev.waggle.testing.TestImages.content;
import static dev.waggle.testing.TestImages.image;

import dev.waggle.manager.core.commands.image.ImageCommands;
import dev.waggle.manager.core.deciders.image.ImageAccess;
import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import dev.waggle.testing.TestImages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A service moves between workers with each new stored image, while machines fail and images are
 * removed.
 */
class StoredImagesSimTest {
  private static final String APP = "app";
  private static final int RELEASES = 5;

  @Test
  @Tag(SeedShare.TAG)
  void an_image_reaches_only_its_nodes_and_outlasts_its_builder() {
    Seeds.tryShare(16, StoredImagesSimTest::run);
  }

  private static void run(long seed) {
    Simulation world = new Simulation(seed);
    Workload work = new Workload(world);
    Operator operator = work.operator();
    work.begin(2, 0);
    operator.create(APP, 1);
    watch(world);
    world.faults().everything();
    for (int number = 0; number < RELEASES; number++) {
      deploy(work, number);
      work.trouble();
      String any = image(world.workDice().between(0, number));
      operator.attempt("removal of " + any, _ -> ImageCommands.remove(any));
    }
    work.heal();
    deploy(work, RELEASES);
    awaitRelease(operator, RELEASES);
    deploy(work, RELEASES + 1);
    awaitRelease(operator, RELEASES + 1);

    world.trouble().powerOff(world.host("m1"));
    operator.rollback(APP);
    awaitRelease(operator, RELEASES);

    SimHost survivor = world.host("m2");
    world.trouble().powerOff(world.host("m3"));
    world.swarm().forceNewCluster(survivor);
    world.await(
        "the survivor as the only holder",
        Budgets.LEADER,
        () ->
            world.state().images().stream()
                .allMatch(image -> image.holders().equals(List.of(survivor.id()))));
  }

  /** Builds on m1, copies to m2, and updates. m3 never has a copy, even when it leads. */
  private static void deploy(Workload work, long number) {
    Operator operator = work.operator();
    String image = image(number);
    operator.achieve(
        "store " + image,
        state -> state.images().contains(image),
        _ -> ImageCommands.add("web", content(number), work.managers().get(0).id()));
    operator.achieve(
        "copy " + image,
        state -> ImageCopies.hasMajority(state, state.images().get(image).orElseThrow()),
        _ -> ImageCommands.setHolder(image, work.managers().get(1).id(), true));
    TaskSpec task = TaskSpec.of(ContainerSpec.of(image));
    Placement placement =
        task.placementOrDefault()
            .withConstraints(Optional.of(List.of("node.hostname==" + workerOf(number))));
    operator.update(
        APP,
        image,
        spec -> spec.imageOrEmpty().equals(image),
        spec -> spec.withTaskTemplate(task.withPlacement(placement)));
  }

  private static String workerOf(long number) {
    return "w" + (1 + number % 2);
  }

  private static void awaitRelease(Operator operator, long number) {
    Simulation world = operator.world();
    world.await(
        "release " + number,
        Budgets.LEADER + Budgets.STUCK + Budgets.ATTEMPTS,
        () ->
            operator.spread(APP).equals(Map.of(workerOf(number), 1))
                && !Operator.service(world.state(), APP).hasUnfinishedUpdate()
                && world.state().images().stream()
                    .allMatch(image -> image.pullingAhead().isEmpty()));
  }

  private static void watch(Simulation world) {
    ClusterState state = world.state();
    Service app = Operator.service(state, APP);
    Stream.concat(
            Stream.concat(Stream.of(app.spec()), app.rollbackSpecs())
                .map(ServiceSpec::taskTemplateOrEmpty),
            state.tasks().stream()
                .filter(task -> !task.state().isTerminal())
                .map(state::templateOf))
        .map(TaskSpec::imageOrEmpty)
        .filter(StoredImageName::isReserved)
        .forEach(name ->
            world
                .invariants()
                .require(state.images().contains(name), name + " is needed, and gone"));
    for (int number = 0; number <= RELEASES + 1; number++) {
      SimHost other = world.host(workerOf(number + 1));
      world
          .invariants()
          .require(
              ImageAccess.readable(state, other.id(), TestImages.name(number).hash(), "manifest")
                  .isEmpty(),
              other + " may read release " + number);
    }
    world.queue().after(500, () -> watch(world));
  }
}
