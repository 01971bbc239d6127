package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.agent.core.image.ImageSweeper;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.sim.agent.SimImages;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A global service is updated to new and old images while machines and leaders fail. {@link
 * SimImages} checks each answer and each removal.
 */
class CleanupSimTest {
  private static final String APP = "app";
  private static final String LOADED = release(0);
  private static final int RELEASES = 7;

  @Test
  @Tag(SeedShare.TAG)
  void only_unused_images_go_and_in_the_end_all_of_them() {
    Seeds.tryShare(8, CleanupSimTest::run);
  }

  @Test
  void a_sweep_of_the_previous_spec_s_image_is_caught() {
    assertThatThrownBy(() -> run(0, Bug.KEPT_IMAGES_SWEPT))
        .hasMessageContaining("which no leader has released");
  }

  private static void run(long seed, Bug... planted) {
    Simulation world = new Simulation(seed, planted);
    Workload work = new Workload(world);
    Operator operator = work.operator();
    work.begin(2, 1);
    world.hosts().forEach(host -> host.engine().images().load(LOADED));
    operator.create(
        ServiceSpec.of(APP, TaskSpec.of(ContainerSpec.of(LOADED)), new ServiceMode.Global()));
    for (int number = 1; number <= RELEASES; number++) {
      world.pass(15_000);
      deploy(operator, release(number));
    }
    operator.cleanUpAfter(Duration.ofMinutes(1));

    world.pass(3 * ImageSweeper.QUERY_MILLIS);
    world.faults().everything();
    for (int i = 0; i < 12; i++) {
      work.trouble();
      deploy(operator, release(world.workDice().between(0, RELEASES)));
      if (i % 3 == 0) {
        world.leader().ifPresent(leader -> world.trouble().restartProcess(leader.host()));
      }
    }
    work.heal();
    operator.remove(APP);

    world.await(
        "only the loaded image is left, and the swarm has counted the others",
        Budgets.STUCK + 4 * ImageSweeper.QUERY_MILLIS + RELEASES * SimImages.REMOVAL_TAKES,
        () -> world.hosts().stream().allMatch(host -> isClean(world, host)));
  }

  private static boolean isClean(Simulation world, SimHost host) {
    SimImages images = host.engine().images();
    return images.present().equals(Set.of(LOADED))
        && Operator.node(world.state(), host)
            .bookkeeping()
            .removedImages()
            .filter(total -> total.count() == images.removed())
            .isPresent();
  }

  private static void deploy(Operator operator, String image) {
    operator.update(
        APP,
        image,
        spec -> spec.taskTemplateOrEmpty().containerOrEmpty().image().equals(Optional.of(image)),
        spec -> spec.withTaskTemplate(TaskSpec.of(ContainerSpec.of(image))));
  }

  private static String release(long number) {
    return SimImages.REGISTRY + "app:" + number;
  }
}
