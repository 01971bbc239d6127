package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PlannedStartTest {
  private final PolicyWorld world = new PolicyWorld();
  private final ServiceFixture web = Specs.startingFirst(service("web").replicas(3));

  private void startWaitingTasksIn(long seconds) {
    world.end(tasksIn(TaskState.ASSIGNED), TaskState.STARTING);
    world.pass(seconds);
    world.end(tasksIn(TaskState.STARTING), TaskState.RUNNING);
  }

  private List<Task> tasksIn(TaskState state) {
    return world.tasks("web").stream().filter(task -> task.state() == state).toList();
  }

  private long seconds(ServiceFixture next) {
    return world.forecast().plan(world.write(spec(next))).takes().toSeconds();
  }

  @BeforeEach
  void first_deploy() {
    world.deploy(spec(web));
    startWaitingTasksIn(7);
  }

  @Test
  void a_plan_uses_the_last_real_start() {
    assertThat(seconds(web.image("web:2"))).isEqualTo(22);
  }

  @Test
  void the_first_task_takes_the_interval_of_the_health_check() {
    Healthcheck check =
        EngineJson.api().fromJson("{\"Test\":[\"CMD\",\"true\"]}", Healthcheck.class);

    assertThat(
            seconds(
                web.task(task ->
                    task.withContainerSpec(
                        task.containerOrEmpty().withHealthcheck(Optional.of(check))))))
        .isEqualTo(45);
  }

  @Test
  void or_as_long_as_in_the_last_update() {
    world.deploy(spec(web.image("web:2")));
    List.of(40, 4, 4).forEach(this::startWaitingTasksIn);
    world.pass(10);

    assertThat(seconds(web.image("web:3"))).isEqualTo(49);
  }
}
