package dev.waggle.manager.core;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.serviceId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a stuck update resumes after the operator's fix, and others do not get stuck. */
class UpdateRemediesTest {
  private static final UnaryOperator<UpdateConfig> START_FIRST = c -> c.withOrder("start-first");
  private static final UnaryOperator<UpdateConfig> STOP_FIRST = c -> c.withOrder("stop-first");

  private final DeciderWorld world =
      new DeciderWorld(clusterWith(Clusters.cluster(), node("n1"), node("n2"), node("n3")));

  /** Maps an image to the state in which its tasks end before they reach Running. */
  private final Map<String, TaskState> ends = new HashMap<>();

  private long fewestContainers = Long.MAX_VALUE;

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      for (Task task : wanted()) {
        TaskState end = ends.get(imageOf(task));
        if (end != null && task.state() == TaskState.READY && isLetStart(task)) {
          world.end(task, end);
        }
      }
      world.state().nodes().keys().forEach(world::agentStep);
      fewestContainers = Math.min(fewestContainers, world.containers().size());
      world.pass(1_000);
      world.quietRound();
    }
  }

  private static boolean isLetStart(Task task) {
    return task.desiredState() == TaskState.RUNNING;
  }

  private static ServiceFixture three(boolean global) {
    return global ? service("web").global() : service("web").replicas(3);
  }

  private void begin(ServiceFixture service) {
    world.create(service.image("before"));
    pass(10);
    fewestContainers = Long.MAX_VALUE;
  }

  private void release(String image) {
    world.update("web", task -> task.withContainerSpec(task.containerOrEmpty().withImage(image)));
  }

  private void configure(UnaryOperator<UpdateConfig> change) {
    world.changeSpec("web", spec -> spec.withUpdateConfig(change.apply(spec.updateOrDefault())));
  }

  private List<Task> tasks() {
    return world.state().tasksOf(serviceId("web"));
  }

  private List<Task> wanted() {
    return tasks().stream().filter(DesiredState::isWanted).toList();
  }

  private String imageOf(Task task) {
    return world
        .state()
        .specOf(task)
        .orElseThrow()
        .taskTemplate()
        .containerOrEmpty()
        .imageOrEmpty();
  }

  private long count(String image, TaskState state) {
    return tasks().stream().filter(t -> t.state() == state && imageOf(t).equals(image)).count();
  }

  private Optional<UpdateState> status() {
    Service web = world.state().services().get(serviceId("web")).orElseThrow();
    return web.updateStatus().map(UpdateStatus::state);
  }

  private void assertAllRun(String image) {
    assertThat(count(image, TaskState.RUNNING)).isEqualTo(3);
    assertThat(wanted()).hasSize(3);
  }

  // ---- the order

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void stop_first_frees_the_ports_for_which_new_tasks_wait_one_slot_at_a_time(boolean global) {
    begin(three(global).port("host", 80).updating(START_FIRST));
    release("release");
    pass(20);
    assertThat(count("release", TaskState.PENDING)).isEqualTo(3);

    configure(STOP_FIRST);
    pass(40);

    assertAllRun("release");
    assertThat(status()).contains(UpdateState.COMPLETED);
    assertThat(fewestContainers).isEqualTo(2);
  }

  @Test
  void stop_first_reaches_a_node_that_was_paused_when_the_order_changed() {
    begin(three(true).port("host", 80).updating(START_FIRST));
    release("release");
    pass(20);
    world.setAvailability("n2", Availability.PAUSE);
    configure(STOP_FIRST);
    pass(40);
    assertThat(count("before", TaskState.RUNNING)).isEqualTo(1);

    world.setAvailability("n2", Availability.ACTIVE);
    pass(40);

    assertAllRun("release");
  }

  @Test
  void stop_first_ends_a_rollback_that_waits_for_ports() {
    begin(three(true).port("host", 80).rollingBack(START_FIRST));
    release("release");
    pass(40);
    world.rollback("web");
    pass(20);
    assertThat(count("before", TaskState.PENDING)).isEqualTo(3);

    configure(STOP_FIRST);
    pass(40);

    assertAllRun("before");
  }

  /** An example is a database that finds its files locked. */
  @Test
  void stop_first_helps_a_release_that_fails_beside_the_old_task() {
    begin(service("web").restartDelay(Duration.ofHours(1)).updating(START_FIRST));
    ends.put("release", TaskState.FAILED);
    release("release");
    pass(20);
    assertThat(status()).contains(UpdateState.PAUSED);

    ends.clear();
    configure(STOP_FIRST);
    pass(20);

    assertThat(count("release", TaskState.RUNNING)).isEqualTo(1);
    assertThat(wanted()).hasSize(1);
  }

  @Test
  void a_resumed_update_is_not_completed_while_the_old_task_still_serves() {
    begin(service("web").updating(START_FIRST));
    ends.put("release", TaskState.FAILED);
    release("release");
    pass(20);

    configure(same -> same);
    pass(20);

    assertThat(status()).contains(UpdateState.PAUSED);
    assertThat(fewestContainers).isEqualTo(1);
  }

  @Test
  void scaling_is_not_held_up_by_a_slot_that_failed_before() {
    begin(service("web").updating(START_FIRST));
    ends.put("release", TaskState.FAILED);
    release("release");
    pass(20);

    world.scale("web", 2);
    pass(20);

    assertThat(count("before", TaskState.RUNNING)).isEqualTo(2);
  }

  // ---- the placement

  @Test
  void a_task_that_waits_on_its_node_gets_a_relaxed_placement() {
    Platform other = new Platform(Optional.of("riscv64"), Optional.of("linux"), Extra.NONE);
    begin(three(true).placement(p -> p.withPlatforms(List.of(other))));
    assertThat(count("before", TaskState.PENDING)).isEqualTo(3);

    world.update("web", t -> t.withPlacement(t.placementOrDefault().withPlatforms(List.of())));
    pass(30);

    assertAllRun("before");
  }

  @Test
  void a_relaxed_constraint_refills_a_slot_whose_task_was_evicted_and_not_restarted() {
    world.label("n1", "disk", "ssd");
    begin(three(false).restart("none").constraints("node.labels.disk==ssd"));
    world.label("n1", "disk", "hdd");
    pass(20);
    assertThat(wanted()).isEmpty();

    world.constrain("web", List.of());
    pass(300);

    assertAllRun("before");
  }

  @Test
  void a_constraint_that_was_taken_away_evicts_nobody_in_a_later_update() {
    world.label("n1", "disk", "ssd");
    begin(three(false).constraints("node.labels.disk==ssd"));
    world.constrain("web", List.of());
    world.label("n1", "disk", "hdd");
    pass(10);

    release("release");
    pass(40);

    assertAllRun("release");
    assertThat(count("before", TaskState.REJECTED)).isZero();
    assertThat(fewestContainers).isEqualTo(2);
  }

  // ---- credentials

  @Test
  void new_credentials_reach_tasks_that_wait_or_come_later_and_stop_none_that_runs() {
    begin(service("web").replicas(4).port("host", 80).registryAuth("expired"));
    List<Task> running = wanted().stream().filter(t -> t.state() == TaskState.RUNNING).toList();

    world.logIn("web", "fresh");
    pass(20);
    assertThat(wanted()).containsAll(running);
    world.end(running.getFirst(), TaskState.FAILED);
    pass(20);

    assertThat(wanted())
        .filteredOn(task -> !running.contains(task))
        .extracting(task -> world.state().specOf(task).orElseThrow().registryAuth())
        .containsExactly(Optional.of("fresh"), Optional.of("fresh"));
  }

  // ---- tasks that complete

  @ParameterizedTest
  @ValueSource(strings = {"none", "on-failure"})
  void tasks_that_complete_as_their_policy_intends_fail_no_update(String condition) {
    ends.putAll(Map.of("before", TaskState.COMPLETE, "release", TaskState.COMPLETE));
    begin(three(false).restart(condition));

    release("release");
    pass(40);

    assertThat(status()).contains(UpdateState.COMPLETED);
    assertThat(count("release", TaskState.COMPLETE)).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_task_that_completes_beside_the_old_one_takes_its_place(boolean global) {
    ends.put("release", TaskState.COMPLETE);
    begin(three(global).restart("none").updating(START_FIRST));

    release("release");
    pass(40);

    assertThat(status()).contains(UpdateState.COMPLETED);
    assertThat(count("release", TaskState.COMPLETE)).isEqualTo(3);
    assertThat(wanted()).isEmpty();
  }

  /** An example is a program that prints its usage or daemonizes. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_server_whose_release_exits_with_0_is_not_taken_down(boolean startFirst) {
    ends.put("release", TaskState.COMPLETE);
    begin(three(false).restart("on-failure").updating(startFirst ? START_FIRST : STOP_FIRST));

    release("release");
    pass(40);

    assertThat(status()).contains(UpdateState.PAUSED);
    assertThat(count("before", TaskState.RUNNING)).isEqualTo(startFirst ? 3 : 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_rollback_runs_a_task_that_completes_once(boolean global) {
    ends.put("before", TaskState.COMPLETE);
    begin(three(global).restart("on-failure"));
    release("release");
    pass(40);

    world.rollback("web");
    pass(40);

    assertThat(status()).contains(UpdateState.ROLLBACK_COMPLETED);
    assertThat(count("before", TaskState.COMPLETE)).as("at first, and now").isEqualTo(6);
  }
}
