package dev.waggle.manager.core;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.serviceId;
import static dev.waggle.manager.core.Clusters.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If an image exists on one node and in no registry, the service must end up on that node. */
class NodeThatRefusesTest {
  /** The node that has the image is the busiest. */
  private final DeciderWorld world =
      new DeciderWorld(
          clusterWith(
              Clusters.cluster().historyLimit(2),
              node("n1"),
              node("n2"),
              node("n3"),
              node("n4"),
              service("other").replicas(3),
              task("other", 1).on("n1"),
              task("other", 2).on("n1"),
              task("other", 3).on("n1")));

  private List<Task> wanted() {
    return world.state().tasksOf(serviceId("web")).stream().filter(DesiredState::isWanted).toList();
  }

  private static boolean isOnN1(Task task) {
    return task.nodeId().filter(nodeId("n1")::equals).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"1, 120", "3, 90"})
  void a_service_finds_the_only_node_that_has_its_image(int replicas, int seconds) {
    world.create(service("web").replicas(replicas));
    for (int i = 0; i < seconds; i++) {
      wanted().stream()
          .filter(task -> task.nodeId().isPresent() && !isOnN1(task))
          .forEach(task -> world.end(task, TaskState.REJECTED));
      world.agentStep(nodeId("n1"));
      world.pass(1_000);
      world.settle();
    }
    assertThat(wanted())
        .hasSize(replicas)
        .allMatch(task -> isOnN1(task) && task.state() == TaskState.RUNNING);
  }
}
