package dev.waggle.manager.core;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.serviceId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests updates of services whose tasks cannot all be scheduled. */
class UpdateWithoutRoomTest {
  private static final long CPU = 1_000_000_000L;
  private static final long GB = 1_000_000_000L;
  private static final UnaryOperator<TaskSpec> RELEASE =
      task -> task.withContainerSpec(task.containerOrEmpty().withImage("release"));

  private DeciderWorld world =
      new DeciderWorld(clusterWith(Clusters.cluster(), node("n1"), node("n2"), node("n3")));

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      world.state().nodes().keys().forEach(world::agentStep);
      world.pass(1_000);
      world.quietRound();
    }
  }

  private void begin(ServiceFixture service) {
    world.create(service.image("before"));
    pass(20);
  }

  private List<Task> wanted() {
    return world.state().tasksOf(serviceId("web")).stream().filter(DesiredState::isWanted).toList();
  }

  private long running(String image) {
    return wanted().stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .filter(task -> image.equals(imageOf(task)))
        .count();
  }

  private String imageOf(Task task) {
    return world
        .state()
        .specOf(task)
        .flatMap(spec -> spec.taskTemplate().containerOrEmpty().image())
        .orElse("");
  }

  private List<Task> waiting() {
    return wanted().stream().filter(task -> task.state() == TaskState.PENDING).toList();
  }

  private Optional<UpdateState> status() {
    Service web = world.state().services().get(serviceId("web")).orElseThrow();
    return web.updateStatus().map(UpdateStatus::state);
  }

  private void assertReleased(int running, int waiting) {
    assertThat(running("release")).isEqualTo(running);
    assertThat(waiting())
        .hasSize(waiting)
        .allMatch(task -> imageOf(task).equals("release"))
        .allMatch(task -> task.desiredState() == TaskState.RUNNING)
        .allMatch(task -> task.status().err().orElse("").startsWith("no suitable node ("));
    assertThat(status()).contains(UpdateState.UPDATING);
  }

  @Test
  void those_that_can_run_get_the_release_while_a_node_is_away() {
    begin(service("web").replicas(6).maxReplicasPerNode(2));
    world.setAvailability("n3", Availability.DRAIN);
    pass(20);
    assertThat(waiting()).hasSize(2);

    world.update("web", RELEASE);
    pass(60);
    assertReleased(4, 2);

    world.setAvailability("n3", Availability.ACTIVE);
    pass(30);
    assertThat(running("release")).isEqualTo(6);
    assertThat(status()).contains(UpdateState.COMPLETED);
  }

  @Test
  void a_node_that_is_lost_in_the_middle_of_an_update_does_not_hold_it() {
    for (int seconds = 0; seconds < 12; seconds++) {
      world = new DeciderWorld(clusterWith(Clusters.cluster(), node("n1"), node("n2"), node("n3")));
      begin(service("web").replicas(6).maxReplicasPerNode(2));
      world.update("web", RELEASE);
      pass(seconds);
      world.loseNode("n3");
      pass(60);
      assertThat(running("release")).as("lost after %d s", seconds).isEqualTo(4);
      world.reconnectNode("n3");
      pass(40);
      assertThat(running("release")).as("lost after %d s", seconds).isEqualTo(6);
      assertThat(status()).contains(UpdateState.COMPLETED);
    }
  }

  @Test
  void those_that_can_run_get_the_release_where_others_find_no_memory() {
    begin(service("web").replicas(8).reserve(CPU, 3 * GB));
    assertThat(waiting()).hasSize(2);
    world.update("web", RELEASE);
    pass(80);
    assertReleased(6, 2);
  }

  @Test
  void those_that_can_run_get_the_release_where_others_find_no_port() {
    begin(service("web").replicas(5).port("host", 80));
    List<Task> before = waiting();
    assertThat(before).hasSize(2);
    world.update("web", RELEASE);
    pass(60);
    assertReleased(3, 2);
    assertThat(world.state().tasksOf(serviceId("web")))
        .as("no task of before was started by the update")
        .filteredOn(task -> !imageOf(task).equals("release"))
        .allMatch(task -> task.bookkeeping().createdAtMillis() < 2_000);
    assertThat(waiting())
        .extracting(Task::slot)
        .as("what the update stops comes back in the same slot")
        .containsExactlyInAnyOrderElementsOf(before.stream().map(Task::slot).toList());
  }

  @Test
  void those_that_can_run_get_the_release_on_all_nodes_but_a_full_one() {
    begin(service("big").reserve(3 * CPU, GB));
    begin(service("web").global().reserve(2 * CPU, GB));
    assertThat(waiting()).hasSize(1);
    world.update("web", RELEASE);
    pass(40);
    assertThat(running("release")).isEqualTo(2);
    assertThat(status()).contains(UpdateState.UPDATING);
    world.remove("big");
    pass(40);
    assertThat(running("release")).isEqualTo(3);
    assertThat(status()).contains(UpdateState.COMPLETED);
  }

  @Test
  void a_release_that_may_run_on_some_nodes_only_reaches_those_first() {
    world.label("n2", "disk", "ssd");
    begin(service("web").replicas(6).maxReplicasPerNode(2));
    world.update(
        "web",
        task ->
            RELEASE
                .apply(task)
                .withPlacement(
                    task.placementOrDefault().withConstraints(List.of("node.labels.disk==ssd"))));
    pass(60);
    assertThat(running("release")).isEqualTo(2);
    assertThat(running("before")).as("healthy ones that the release cannot replace").isEqualTo(3);
    assertThat(status()).contains(UpdateState.UPDATING);
  }

  private void releaseFor(String disk) {
    world.update(
        "web",
        task ->
            RELEASE
                .apply(task)
                .withPlacement(
                    task.placementOrDefault()
                        .withConstraints(List.of("node.labels.disk==" + disk))));
  }

  @Test
  void releases_that_fit_nowhere_cost_no_more_than_one_task() {
    begin(service("web").replicas(6));
    for (String disk : List.of("sdd", "sds", "dss")) {
      releaseFor(disk);
      pass(60);
      assertThat(running("before")).as("after the release for %s", disk).isEqualTo(5);
      assertThat(waiting()).hasSize(1);
    }

    world.label("n2", "disk", "dss");
    pass(60);
    assertThat(running("release")).isEqualTo(6);
    assertThat(status()).contains(UpdateState.COMPLETED);
  }

  @Test
  void what_an_update_stops_comes_back_before_others_that_have_waited_longer() {
    begin(service("web").replicas(3).reserve(3 * CPU, GB));
    begin(service("late").replicas(3).reserve(3 * CPU, GB));
    world.update("web", RELEASE);
    pass(60);
    assertThat(running("release")).isEqualTo(3);
    assertThat(status()).contains(UpdateState.COMPLETED);
  }
}
