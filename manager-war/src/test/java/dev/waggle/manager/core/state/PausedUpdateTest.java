package dev.waggle.manager.core.state;

import static dev.waggle.testing.NetworkFixtures.on;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PausedUpdateTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1");

  @Test
  void a_start_after_a_paused_update_stops_the_old_task_of_its_slot() {
    ServiceSpec web =
        on("web", 3).withUpdateConfig(Optional.of(UpdateConfig.DEFAULT.withOrder("start-first")));
    swarm.create(web);
    swarm.done(swarm.updateTo(web.withTaskTemplate(TaskSpec.of(ContainerSpec.of("redis")))));
    Task tried =
        swarm.tasks("web").stream()
            .filter(task -> task.bookkeeping().monitorPeriod().isPresent())
            .findFirst()
            .orElseThrow();
    swarm.observes(tried, TaskState.FAILED);
    swarm.pass(10);
    assertThat(swarm.service("web").updateStatus().map(UpdateStatus::state))
        .contains(UpdateState.PAUSED);
    assertThat(wantedIn(tried.slot())).hasSize(2);
    Task restarted =
        wantedIn(tried.slot()).stream()
            .filter(task -> task.bookkeeping().specVersion() == tried.bookkeeping().specVersion())
            .findFirst()
            .orElseThrow();

    swarm.observes(restarted, TaskState.RUNNING);

    assertThat(wantedIn(tried.slot())).map(Task::id).containsExactly(restarted.id());
  }

  private List<Task> wantedIn(long slot) {
    return swarm.tasks("web").stream()
        .filter(task -> task.slot() == slot && task.desiredState() == TaskState.RUNNING)
        .toList();
  }
}
