package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a service goes back to, and what serves, when releases fail. Images "bad…" never start. */
class FailedReleaseTest {
  private final PolicyWorld world = new PolicyWorld();

  @BeforeEach
  void hangBadImages() {
    world.hang(this::isBad);
  }

  private boolean isBad(Task task) {
    return image(task).startsWith("bad");
  }

  private String image(Task task) {
    return world.state().templateOf(task).containerOrEmpty().imageOrEmpty();
  }

  private static ServiceFixture web(String image, String onFailure) {
    return Clusters.service("web")
        .image(image)
        .updating(config -> config.withFailureAction(Optional.of(onFailure)));
  }

  private void deploy(ServiceFixture service, String... labels) {
    world.deploy(spec(service, labels));
    world.pass(15);
  }

  private void failBadTasks() {
    world.end(
        world.tasks("web").stream()
            .filter(task -> isBad(task) && DesiredState.isWanted(task))
            .toList(),
        TaskState.FAILED);
    world.pass(20);
  }

  private List<String> serving() {
    return world.running("web").stream().map(this::image).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"superseded", "pause", "continue"})
  void a_rollback_skips_a_release_that_never_worked(String first) {
    deploy(web("older", "pause"));
    deploy(web("good", "pause"));
    world.pass(30);
    assertThat(world.stored("web").lastGood()).isEmpty();
    deploy(web("bad1", first.equals("continue") ? first : "pause"));
    if (!first.equals("superseded")) {
      failBadTasks();
    }
    ServiceSpec replaced = world.stored("web").spec();
    deploy(web("bad2", "rollback"));
    assertThat(world.stored("web").previousSpec()).contains(replaced);
    world.scale("web", 2);
    failBadTasks();
    assertThat(serving()).containsExactly("good", "good");
  }

  @ParameterizedTest
  @CsvSource({"20, good", "60, flaky"})
  void a_paused_release_has_worked_once_it_has_lasted_in_all_slots(long seconds, String target) {
    deploy(web("good", "pause"));
    world.deploy(spec(web("flaky", "pause")));
    world.pass(4);
    world.end(world.running("web"), TaskState.FAILED);
    world.pass(seconds);
    deploy(web("bad", "rollback"));
    failBadTasks();
    assertThat(serving()).containsExactly(target);
  }

  @Test
  void the_old_release_scales_and_restarts_while_the_update_stays_paused() {
    deploy(web("good", "pause").replicas(3));
    deploy(web("bad", "pause").replicas(3));
    failBadTasks();
    world.scale("web", 6);
    world.pass(10);
    world.end(world.running("web"), TaskState.FAILED);
    world.pass(10);
    assertThat(serving()).hasSize(5);
    world.scale("web", 5);
    assertThat(serving()).hasSize(5);
    assertThat(world.status("web")).startsWith("paused");
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash", "drain", "down"})
  void an_old_task_beside_a_failing_one_is_replaced_by_its_own_release(String event) {
    deploy(Specs.startingFirst(web("good", "pause")));
    deploy(Specs.startingFirst(web("bad", "pause")));
    failBadTasks();
    Task old = world.running("web").get(0);
    lose(event);
    assertThat(world.running("web")).hasSize(1).doesNotContain(old);
  }

  @Test
  void a_global_service_returns_to_its_nodes_with_the_old_release() {
    deploy(Specs.startingFirst(web("good", "pause").global()));
    deploy(Specs.startingFirst(web("bad", "pause").global()));
    failBadTasks();
    List<String> nodes = world.nodesOf("web");
    nodes.forEach(node -> world.set(node, Availability.DRAIN));
    world.pass(5);
    nodes.forEach(node -> world.set(node, Availability.ACTIVE));
    world.pass(5);
    assertThat(serving()).hasSize(3);
  }

  @Test
  void a_held_update_that_drops_the_pin_leaves_the_old_task_with_its_data() {
    deploy(Specs.mounting(web("good", "pause"), "data"), "volumes=pinned");
    List<String> home = world.nodesOf("web");
    deploy(Specs.mounting(web("next", "pause"), "data"), "volumes=per-node", "depends-on=absent");
    lose("drain");
    assertThat(world.nodesOf("web")).isEqualTo(home);
  }

  @ParameterizedTest
  @CsvSource({"drain, stop-first", "drain, start-first", "down, stop-first", "evict, stop-first"})
  void only_failures_use_up_attempts(String event, String order) {
    deploy(
        web("good", "pause")
            .maxAttempts(1)
            .constraints("node.labels.out!=yes")
            .updating(config -> config.withOrder(order)));
    Stream.of(event, event, "crash", event, event).forEach(this::lose);
    assertThat(serving()).hasSize(1);
    lose("crash");
    assertThat(serving()).isEmpty();
  }

  /** Takes the only running task away, and then mends its node. */
  private void lose(String event) {
    String node = world.nodesOf("web").get(0);
    switch (event) {
      case "drain" -> world.set(node, Availability.DRAIN);
      case "down" -> world.set(node, NodeState.DOWN);
      case "evict" -> world.label(node, Map.of("out", "yes"));
      default -> world.end(world.running("web"), TaskState.FAILED);
    }
    world.pass(80);
    if (event.equals("evict")) {
      world.label(node, Map.of());
    }
    world.set(node, NodeState.READY);
    world.set(node, Availability.ACTIVE);
    world.pass(20);
  }
}
