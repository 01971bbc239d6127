package dev.waggle.manager.core;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.serviceId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.deciders.schedule.Scheduler;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pending tasks must be spread over nodes that come back one by one. */
class NodesComeBackTest {
  private static final long TIMEOUT = 5_000;

  private final DeciderWorld world =
      new DeciderWorld(
          clusterWith(Clusters.cluster(), node("n1"), node("n2"), node("n3")),
          sessions -> new Scheduler(sessions, _ -> true));

  @BeforeEach
  void lose_all_nodes_and_let_a_service_wait() {
    List.of("n1", "n2", "n3").forEach(world::loseNode);
    world.create(service("web").replicas(6));
    world.pass(60_000);
    world.settle();
  }

  private List<Long> perNode() {
    return List.of("n1", "n2", "n3").stream().map(this::on).toList();
  }

  private long on(String node) {
    return world.state().tasksOf(serviceId("web")).stream()
        .filter(task -> task.nodeId().filter(nodeId(node)::equals).isPresent())
        .count();
  }

  private void comeBack(String node) {
    world.reconnectNode(node);
    world.settle();
  }

  @Test
  void each_gets_one_task_and_the_rest_is_spread_when_all_are_there() {
    comeBack("n1");
    assertThat(perNode()).containsExactly(1L, 0L, 0L);
    world.pass(TIMEOUT - 1);
    comeBack("n2");
    assertThat(perNode()).containsExactly(1L, 1L, 0L);
    world.pass(TIMEOUT - 1);
    comeBack("n3");
    assertThat(perNode()).containsExactly(2L, 2L, 2L);
  }

  @Test
  void the_next_node_is_not_waited_for_longer_than_a_few_seconds() {
    comeBack("n1");
    world.pass(TIMEOUT - 1);
    world.settle();
    assertThat(perNode()).containsExactly(1L, 0L, 0L);
    world.pass(1);
    world.settle();
    assertThat(perNode()).containsExactly(6L, 0L, 0L);

    comeBack("n2");
    assertThat(perNode()).as("what runs is not moved").containsExactly(6L, 0L, 0L);
  }

  @Test
  void what_is_new_does_not_wait() {
    comeBack("n1");
    world.create(service("other").replicas(4));
    assertThat(world.state().tasksOf(serviceId("other")))
        .allMatch(task -> task.nodeId().isPresent());
  }

  @Test
  void a_node_that_comes_and_goes_keeps_nobody_waiting_for_ever() {
    comeBack("n1");
    for (int i = 0; i < 5; i++) {
      world.pass(TIMEOUT - 1);
      comeBack("n2");
      world.loseNode("n2");
    }
    assertThat(world.state().unassignedTasks()).isEmpty();
  }
}
