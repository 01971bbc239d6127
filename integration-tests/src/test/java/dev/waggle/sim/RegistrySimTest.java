package dev.waggle.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.check.SecretReach;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A registry secret is replaced while machines fail: {@link SecretReach} holds at each message. */
class RegistrySimTest {
  private static final String PREFIX = "r.test/shop";

  @Test
  void a_login_reaches_only_tasks_of_its_images_and_restarts_none() {
    Seeds.tryAll(4, RegistrySimTest::run);
  }

  @Test
  void a_login_that_goes_to_all_tasks_is_found() {
    assertThatThrownBy(
            () -> LongStream.range(0, 4).forEach(seed -> run(seed, Bug.LOGIN_FOR_ALL_IMAGES)))
        .hasMessageContaining("has the login of " + PREFIX);
  }

  private static void run(long seed, Bug... planted) {
    Simulation world = new Simulation(seed, planted);
    Workload work = new Workload(world);
    Operator operator = work.operator();
    work.begin(2, 2);
    logIn(operator, "first");
    operator.create(of("near", PREFIX + "ping/app"));
    operator.create(of("app", PREFIX + "/app"));
    operator.awaitRunning("app", 2, Budgets.ATTEMPTS);
    world.faults().everything();
    for (int i = 0; i < 4; i++) {
      operator.scale("app", 3 + i);
      logIn(operator, "password" + i);
      work.trouble();
    }
    work.healAndSettle();
    operator.awaitRunning("app", 6, Budgets.STUCK + Budgets.ATTEMPTS);

    // After the reboot the next task stays Ready for an hour, and would pull again after a prune.
    ServiceSpec waits = of("waits", PREFIX + "/waits");
    operator.create(
        waits
            .withTaskTemplate(
                waits
                    .taskTemplateOrEmpty()
                    .withRestartPolicy(
                        new RestartPolicy(
                            Optional.empty(),
                            Optional.of(Duration.ofHours(1)),
                            Optional.empty(),
                            Optional.empty(),
                            Extra.NONE)))
            .withMode(new ServiceMode.Global()));
    operator.awaitRunning("waits", world.hosts().size(), Budgets.ATTEMPTS);
    SimHost host = work.workers().getFirst();
    world.trouble().reboot(host, 100);
    world.pass(Budgets.SESSION + Budgets.ATTEMPTS);
    List<TaskId> before = wanted(world);
    logIn(operator, "last");
    world.await(
        "the new login at a task that may pull",
        Budgets.SESSION,
        () ->
            host.agent().orElseThrow().work().tasks().values().stream()
                .anyMatch(task -> SecretReach.login(task).contains("last")));
    assertThat(wanted(world)).isEqualTo(before);
  }

  private static List<TaskId> wanted(Simulation world) {
    return world.state().tasks().stream().filter(Invariants::wanted).map(Task::id).toList();
  }

  private static ServiceSpec of(String name, String image) {
    return Operator.pinging(name, 2).withTaskTemplate(TaskSpec.of(ContainerSpec.of(image)));
  }

  private static void logIn(Operator operator, String password) {
    operator.logIn(PREFIX, Payload.of((PREFIX + ":" + password).getBytes(UTF_8)));
  }
}
