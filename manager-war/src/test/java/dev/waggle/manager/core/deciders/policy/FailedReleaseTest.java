package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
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
  private final PolicyWorld world = new PolicyWorld().withEmptyDisks();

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
  void scaling_a_release_without_the_data_adds_no_writer_of_the_old_one() {
    deploy(mounting(web("server", "rollback"), "data"), "volumes=pinned");
    deploy(web("bad", "rollback"));
    world.scale("web", 3);
    failBadTasks();
    world.pass(30);
    assertThat(serving()).containsExactly("server");
  }

  @Test
  void a_single_writer_that_is_scaled_up_keeps_the_count_in_a_rollback() {
    deploy(mounting(web("server", "rollback"), "data"), "volumes=pinned");
    deploy(mounting(web("bad", "rollback"), "data"), "volumes=pinned");
    world.scale("web", 2);
    failBadTasks();
    assertThat(serving()).containsExactly("server", "server");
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
    Task old = world.running("web").getFirst();
    lose(event);
    assertThat(world.running("web")).hasSize(1).doesNotContain(old);
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash", "drain", "down"})
  void a_release_that_fits_nowhere_gets_no_slot_until_it_fits(String event) {
    deploy(Specs.startingFirst(web("good", "pause")));
    deploy(Specs.startingFirst(web("next", "pause").constraints("node.labels.new==yes")));
    lose(event);
    world.scale("web", 2);
    world.pass(10);
    assertThat(serving()).containsExactly("good", "good");
    world.label("n1", Map.of("new", "yes"));
    world.pass(30);
    assertThat(serving()).containsExactly("next", "next");
  }

  @Test
  void old_slots_keep_their_release_while_the_first_new_task_starts() {
    deploy(web("good", "pause").replicas(3));
    deploy(web("bad", "pause").replicas(3));
    world.end(world.running("web"), TaskState.FAILED);
    world.scale("web", 4);
    failBadTasks();
    assertThat(serving()).hasSize(3);
  }

  @Test
  void a_release_that_meets_a_drain_is_still_monitored() {
    deploy(Specs.startingFirst(web("good", "rollback")));
    world.set(world.nodesOf("web").getFirst(), Availability.DRAIN);
    deploy(Specs.startingFirst(web("bad", "rollback")));
    failBadTasks();
    assertThat(serving()).containsExactly("good");
  }

  @Test
  void the_restart_of_a_superseded_release_gets_no_early_checks() {
    deploy(web("good", "pause"));
    deploy(web("bad", "pause"));
    deploy(web("next", "pause"), "depends-on=absent");
    failBadTasks();
    assertThat(world.tasks("web"))
        .filteredOn(DesiredState::isWanted)
        .map(task -> new EarlyCheckRule().earlyChecks(world.state(), task))
        .containsExactly(Optional.empty());
  }

  @Test
  void a_slot_that_is_scaled_away_does_not_return_for_its_failed_release() {
    deploy(Specs.startingFirst(web("good", "pause").maxAttempts(1)));
    deploy(Specs.startingFirst(web("bad", "pause").maxAttempts(1)));
    failBadTasks();
    failBadTasks();
    world.rollBack("web");
    world.pass(40);
    world.scale("web", 0);
    assertThat(world.status("web")).isEmpty();
  }

  @Test
  void a_drain_lets_a_release_that_fits_nowhere_stop_no_further_task() {
    deploy(web("good", "pause").replicas(3));
    deploy(web("next", "pause").replicas(3).constraints("node.labels.new==yes"));
    Stream.of("n1", "n2", "n3")
        .filter(node -> !world.nodesOf("web").contains(node))
        .limit(1)
        .forEach(node -> world.set(node, Availability.DRAIN));
    world.pass(10);
    assertThat(serving()).hasSize(2);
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

  /** Deploys a release whose first task fails once, which pauses the update. */
  private void pauseOnce(ServiceFixture service) {
    world.hang(_ -> true);
    deploy(service);
    world.end(
        world.tasks("web").stream()
            .filter(task ->
                task.state() == TaskState.ASSIGNED
                    && task.bookkeeping().monitorPeriod().isPresent())
            .toList(),
        TaskState.FAILED);
    hangBadImages();
    assertThat(world.status("web")).startsWith("paused");
  }

  private void crash(String image) {
    world.end(
        world.running("web").stream().filter(task -> image(task).equals(image)).toList(),
        TaskState.FAILED);
    world.pass(10);
  }

  @Test
  void an_updated_node_returns_with_the_new_release() {
    deploy(web("v1", "pause").global());
    pauseOnce(web("v2", "pause").global());
    world.pass(10);
    for (String node : world.nodesOf("web")) {
      world.set(node, Availability.DRAIN);
      world.pass(5);
      world.set(node, Availability.ACTIVE);
      world.pass(5);
    }
    assertThat(serving()).containsExactlyInAnyOrder("v1", "v1", "v2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_older_release_is_forgotten_once_the_spec_has_lasted(boolean pauses) {
    deploy(web("v1", "pause"));
    if (pauses) {
      pauseOnce(web("v2", "pause"));
    } else {
      world.deploy(spec(web("v2", "pause")));
      world.pass(4);
      deploy(web("v2", "pause"));
    }
    world.pass(60);
    world.end(world.running("web"), TaskState.FAILED);
    deploy(web("bad", "rollback"));
    failBadTasks();
    assertThat(serving()).containsExactly("v2");
  }

  @Test
  void a_paused_release_that_has_lasted_stays_good_after_a_drain() {
    deploy(web("v1", "pause"));
    pauseOnce(web("v2", "pause"));
    world.pass(60);
    world.set(world.nodesOf("web").getFirst(), Availability.DRAIN);
    world.pass(10);
    deploy(Specs.startingFirst(web("v3", "pause").constraints("node.labels.new==yes")));
    crash("v2");
    assertThat(serving()).containsExactly("v2");
  }

  @Test
  void a_constraint_that_replaces_no_task_leaves_no_record() {
    deploy(web("v1", "pause"));
    world.deploy(spec(web("v1", "pause").constraints("node.labels.out!=yes")));
    assertThat(world.stored("web").lastGood()).isEmpty();
  }

  @Test
  void each_slot_keeps_its_own_release() {
    deploy(Specs.startingFirst(web("v1", "pause").replicas(3)));
    pauseOnce(Specs.startingFirst(web("v2", "pause").replicas(3)));
    world.pass(10);
    deploy(Specs.startingFirst(web("bad", "pause").replicas(3)));
    failBadTasks();
    crash("v2");
    assertThat(serving()).containsExactlyInAnyOrder("v1", "v1", "v2");
  }

  @Test
  void a_release_that_the_user_rolled_back_is_not_good() {
    deploy(web("v1", "pause"));
    deploy(web("harmful", "pause"));
    world.pass(30);
    world.rollBack("web");
    deploy(web("bad", "rollback"));
    failBadTasks();
    assertThat(serving()).containsExactly("v1");
  }

  @ParameterizedTest
  @CsvSource({"fix, fix, 3", "bad, v1, 2"})
  void a_crash_loop_gives_way_only_to_a_release_that_runs(String next, String serves, int count) {
    deploy(web("v1", "pause").replicas(3));
    pauseOnce(web(next, "pause").replicas(3));
    Stream.of("v1", "v1", "v1").forEach(this::crash);
    assertThat(serving()).hasSize(count).containsOnly(serves);
  }

  @Test
  void tasks_follow_the_new_constraint_if_no_node_meets_the_old() {
    deploy(web("v1", "pause").replicas(2).constraints("node.hostname==n2"));
    pauseOnce(Specs.startingFirst(web("v1", "pause").replicas(2).constraints("node.hostname==n3")));
    world.set("n2", NodeState.DOWN);
    world.pass(80);
    assertThat(world.nodesOf("web")).containsExactly("n3", "n3");
  }

  /** Without that status, the Docker CLI would wait for ever for the failing tasks. */
  @Test
  void scaling_keeps_the_pause_when_no_old_task_is_left() {
    deploy(web("v1", "pause"));
    pauseOnce(web("bad", "pause"));
    world.scale("web", 2);
    assertThat(world.status("web")).startsWith("paused");
  }

  @ParameterizedTest
  @CsvSource({"stop-first, 3", "start-first, 4"})
  void the_old_release_stays_whole_until_the_new_one_finds_a_node(String order, int count) {
    deploy(web("v1", "pause").replicas(3));
    deploy(
        web("v2", "pause")
            .replicas(3)
            .constraints("node.labels.new==yes")
            .updating(config -> config.withOrder(order)));
    crash("v1");
    world.scale("web", 4);
    world.pass(10);
    assertThat(serving()).hasSize(count);
    assertThat(Autoscaler.whyPaused(world.state(), world.stored("web"))).isEmpty();
    world.label("n1", Map.of("new", "yes"));
    world.pass(60);
    assertThat(serving()).hasSize(4).containsOnly("v2");
    assertThat(world.status("web")).startsWith("completed");
  }

  /** Takes the only running task away, and then mends its node. */
  private void lose(String event) {
    String node = world.nodesOf("web").getFirst();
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
