package dev.waggle.manager.core.commands.stack;

import static dev.waggle.manager.core.commands.stack.StackSwitch.RESTART;
import static dev.waggle.manager.core.commands.stack.StackSwitch.START;
import static dev.waggle.manager.core.commands.stack.StackSwitch.STOP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.data.UnusedPins;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.stack.StackFields;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackStatus.Part;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stop, start and restart, beside deploys and rollbacks. */
class StackSwitchTest {
  private static final String WEB = "shop_web";
  private static final String DB = "shop_db";
  private static final String PAIR =
      "services: {db: {image: 'db:1'}, web: {image: 'web:1', depends_on: [db], deploy: {replicas: 2}}}";

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  private static String web(String more) {
    return "services: {web: {image: 'web:1', " + more + "}}";
  }

  private void type(StackSwitch verb, String... services) {
    world.submit(verb.command("shop", new ServiceNames(List.of(services))));
    world.pass(10);
  }

  private Part part(String service) {
    return StackReport.rollout(shop.stack(), world.stored(service)).progress();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "deploy: {replicas: 2}",
        "restart: 'no'",
        "deploy: {mode: global}",
        "deploy: {mode: global, restart_policy: {condition: none}}",
        "deploy: {mode: global, placement: {constraints: [node.hostname!=n1]}}",
        "volumes: [/data]"
      })
  void a_start_undoes_a_stop(String more) {
    shop.rollOut(web(more));
    shop.disks.settle(world);
    ServiceSpec spec = world.stored(WEB).spec();
    List<String> nodes = world.nodesOf(WEB);
    type(STOP);
    type(STOP);
    world.newLeader(Duration.ZERO);
    world.pass(600);
    assertThat(world.running(WEB)).isEmpty();
    assertThat(world.tasks(WEB)).as("tasks for the logs").hasSameSizeAs(nodes);
    assertThat(part(WEB).text()).isEqualTo("stopped");
    assertThat(shop.status().drift()).isEmpty();

    type(START);
    assertThat(world.nodesOf(WEB)).isNotEmpty().hasSameSizeAs(nodes);
    assertThat(StackFields.of(spec, world.stored(WEB).spec())).isEmpty();
    assertThat(shop.plan(web(more)).changes()).isEmpty();
    assertThat(shop.history()).containsExactly("1 deploy converged");
  }

  @Test
  void a_count_that_was_scaled_by_hand_returns() {
    shop.rollOut(PAIR);
    world.scale(WEB, 5);
    type(STOP, WEB);
    assertThat(world.running(DB)).hasSize(1);
    type(START);
    assertThat(world.running(WEB)).hasSize(5);
  }

  @Test
  void a_service_that_is_scaled_up_is_not_stopped() {
    shop.rollOut(PAIR);
    type(STOP);
    world.scale(DB, 3);
    type(START);
    assertThat(world.running(DB)).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_service_starts_after_its_dependency(boolean byDeploy) {
    shop.rollOut(PAIR);
    type(STOP);
    world.hang(task -> task.serviceId().equals(Optional.of(world.stored(DB).id())));
    if (byDeploy) {
      assertThat(Shop.lines(shop.deploy(PAIR).changes()))
          .containsExactly("update shop_db State", "update shop_web State");
    } else {
      type(START, WEB);
    }
    world.pass(300);
    assertThat(world.running(WEB)).isEmpty();
    world.hang(_ -> false);
    shop.converge();
    assertThat(world.running(WEB)).hasSize(2);
  }

  @Test
  void no_schedule_runs_and_none_is_made_up() {
    String cron = "deploy: {mode: replicated-job, labels: {dev.waggle.cron: '0 * * * *'}}";
    shop.rollOut(web(cron));
    world.pass(3_600);
    assertThat(world.running(WEB)).hasSize(1);
    type(STOP);
    assertThat(world.running(WEB)).isEmpty();
    world.pass(3_700);
    type(START);
    assertThat(world.starts()).hasSize(1);
    world.pass(3_600);
    assertThat(world.starts()).hasSize(2);
  }

  @Test
  void a_job_runs_again_only_if_it_was_interrupted_or_is_named() {
    shop.rollOut(Shop.WITH_JOB);
    type(STOP);
    type(START);
    type(RESTART);
    assertThat(world.starts()).containsOnlyOnce("migrate:1");

    shop.deploy(Shop.WITH_JOB.replace(":1", ":2"));
    world.pass(5);
    type(STOP);
    assertThat(world.running("shop_migrate")).isEmpty();
    type(START, WEB);
    assertThat(world.starts()).doesNotContain("web:2");
    world.end(world.running("shop_migrate"), TaskState.COMPLETE);
    shop.converge();
    assertThat(world.starts()).contains("web:2");

    type(RESTART, "shop_migrate");
    assertThat(world.running("shop_migrate")).hasSize(1);
  }

  @Test
  void a_restart_replaces_the_tasks_and_starts_what_is_stopped() {
    shop.rollOut(PAIR);
    List<Task> old = world.running(WEB);
    type(STOP, DB);
    type(RESTART, WEB);
    shop.converge();
    assertThat(world.running(WEB))
        .hasSize(2)
        .noneMatch(task -> old.stream().anyMatch(one -> one.id().equals(task.id())));
    assertThat(world.running(DB)).hasSize(1);
  }

  @Test
  void a_start_runs_a_service_again_that_has_ended() {
    shop.rollOut(web("restart: 'no'"));
    shop.crash(WEB);
    world.pass(10);
    type(START);
    assertThat(world.running(WEB)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"replicas: 2", "mode: global"})
  void an_update_that_fails_after_a_stop_rolls_back_to_running(String mode) {
    String file = web("deploy: {" + mode + ", update_config: {failure_action: rollback}}");
    shop.rollOut(file);
    type(STOP);
    shop.deploy(file.replace("web:1", "web:2"));
    world.pass(20);
    world.rollBack(WEB);
    world.pass(60);
    assertThat(shop.image(WEB)).isEqualTo("web:1");
    assertThat(world.running(WEB)).hasSizeGreaterThan(1);
  }

  @Test
  void a_stop_keeps_the_previous_release() {
    shop.rollOut(PAIR);
    shop.rollOut(PAIR.replace("web:1", "web:2"));
    type(STOP);
    type(START);
    world.rollBack(WEB);
    assertThat(shop.image(WEB)).isEqualTo("web:1");
  }

  @Test
  void a_dependency_that_fails_after_the_stop_starts_nothing() {
    String file = Shop.WITH_JOB + "    deploy: {update_config: {failure_action: rollback}}\n";
    shop.rollOut(file);
    shop.deploy(file.replace(":1", ":2"));
    world.pass(3);
    type(STOP, WEB);
    for (int attempt = 0; attempt < Rollout.ATTEMPTS; attempt++) {
      shop.crash("shop_migrate");
    }
    world.pass(60);
    assertThat(shop.image(WEB)).isEqualTo("web:1");
    assertThat(world.running(WEB)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_rollback_after_maintenance_goes_to_the_release_before(boolean scaledByHand) {
    shop.rollOut(PAIR);
    shop.rollOut(PAIR.replace("web:1", "web:2"));
    if (scaledByHand) {
      world.scale(DB, 0);
      world.pass(10);
    } else {
      type(STOP);
    }
    shop.rollOut(PAIR.replace("web:1", "web:2"));
    assertThat(shop.rollBack().target()).contains(1L);
    shop.converge();
    assertThat(world.running(DB)).hasSize(1);
  }

  @Test
  void a_revision_does_not_converge_by_a_stop() {
    shop.rollOut(PAIR);
    shop.deploy(PAIR.replace("web:1", "web:2"));
    type(STOP);
    world.pass(60);
    assertThat(shop.history()).first().isEqualTo("2 deploy failed");
    assertThat(shop.status().services()).allMatch(part -> part.has(Reason.OVERTAKEN));
    type(START);
    shop.converge();
  }

  @Test
  void a_stop_waits_for_the_container_and_tells_of_a_node_that_is_down() {
    shop.rollOut(PAIR);
    String node = world.nodesOf(DB).getFirst();
    world.submit(STOP.command("shop", new ServiceNames(List.of())));
    assertThat(part(DB).state()).isEqualTo(Rollout.PROGRESSING);
    world.set(node, NodeState.DOWN);
    assertThat(part(DB).text()).isEqualTo("stopped, but not confirmed by " + node);
    assertThat(part(DB).has(Reason.NODE_DOWN)).isTrue();
  }

  @Test
  void a_stopped_service_is_no_problem_whatever_it_was_before() {
    shop.rollOut(PAIR);
    shop.deploy(PAIR.replace("db:1", "db:2"));
    world.pass(2);
    shop.crash(DB);
    type(STOP);
    SwarmHealth swarmHealth =
        new SwarmHealth(world.state(), new RuntimeFacts(Optional.empty(), Map.of(), Authors.NONE));
    assertThat(swarmHealth.services()).allMatch(one -> one.health() == Health.IDLE);
    assertThat(swarmHealth.stacks().getFirst().text()).isEqualTo("2 of 2 services are stopped");
    assertThat(world.warnings()).isEmpty();
  }

  @Test
  void the_volumes_of_all_slots_stay_in_use() {
    shop.deploy(
        web("scale: 3, volumes: ['slot:/d']") + "\nvolumes: {slot: {name: 'm{{.Task.Slot}}'}}");
    shop.disks.settle(world);
    shop.converge();
    List<LocalData> pinned = pinningData(WEB);
    type(STOP);
    UnusedPins unused = new UnusedPins(world.state());
    assertThat(world.state().nodes().stream().flatMap(node -> unused.of(node).stream())).isEmpty();
    assertThat(pinningData(WEB)).hasSize(3).isEqualTo(pinned);
  }

  @ParameterizedTest
  @ValueSource(strings = {"restart: always", "restart: 'no'"})
  void an_anonymous_volume_is_found_again(String restart) {
    shop.deploy(web(restart + ", volumes: [/data]"));
    shop.disks.settle(world);
    String volume = AnonymousVolumes.name(WEB, 1, "/data");
    List<String> nodes = world.nodesOf(WEB);
    shop.disks.fill(volume, nodes.getFirst());
    Disks.report(world, WEB, _ -> volume);
    type(STOP);
    shop.disks.settle(world);
    world.set(nodes.getFirst(), Availability.DRAIN);
    type(START);
    shop.disks.settle(world);
    assertThat(world.running(WEB)).isEmpty();
    world.set(nodes.getFirst(), Availability.ACTIVE);
    shop.disks.settle(world);
    assertThat(world.nodesOf(WEB)).isEqualTo(nodes);
  }

  private List<LocalData> pinningData(String service) {
    return new DataAdvice(world.state(), VolumePins.of(world.state()), world.stored(service))
        .pinningData();
  }

  @ParameterizedTest
  @ValueSource(strings = {"restart: always", "restart: 'no'"})
  void an_update_starts_no_task_of_a_stopped_service(String restart) {
    shop.rollOut(web(restart));
    type(STOP);
    shop.setImage(WEB, "web:2");
    world.pass(60);
    assertThat(world.tasks(WEB)).hasSize(1);
    type(START);
    assertThat(world.starts()).containsExactly("web:1", "web:2");
  }

  @Test
  void a_start_reaches_through_a_job_that_is_complete() {
    shop.rollOut(
        Shop.WITH_JOB.replace(
            "  migrate:\n", "  db: {image: db}\n  migrate:\n    depends_on: [db]\n"));
    type(STOP);
    type(START, WEB);
    assertThat(world.running(DB)).hasSize(1);
    assertThat(world.starts()).containsOnlyOnce("migrate:1");
  }

  @Test
  void a_migration_that_is_stopped_half_way_lets_no_release_start() {
    shop.rollOut(Shop.WITH_JOB);
    shop.deploy(Shop.WITH_JOB.replace(":1", ":2"));
    world.pass(5);
    type(STOP, "shop_migrate");
    world.pass(60);
    assertThat(world.starts()).doesNotContain("web:2");
    assertThat(part(WEB).text()).contains("it is stopped");
    type(START);
    world.end(world.running("shop_migrate"), TaskState.COMPLETE);
    world.pass(20);
    assertThat(world.starts()).contains("web:2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", labels: {dev.waggle.cron: '0 * * * *'}"})
  void a_stop_ends_a_run_that_was_forced_since_the_last(String schedule) {
    shop.deploy(web("deploy: {mode: replicated-job" + schedule + "}"));
    world.pass(5);
    type(STOP);
    world.force(WEB);
    world.pass(5);
    assertThat(world.running(WEB)).hasSize(1);
    type(STOP);
    assertThat(part(WEB).text()).isEqualTo("stopped");
  }

  @Test
  void a_stopped_job_that_was_run_by_hand_does_not_run_again() {
    shop.deploy(Shop.WITH_JOB);
    world.pass(5);
    type(STOP);
    world.force("shop_migrate");
    world.pass(5);
    world.end(world.running("shop_migrate"), TaskState.COMPLETE);
    type(START);
    assertThat(world.running("shop_migrate")).isEmpty();
    assertThat(world.running(WEB)).hasSize(1);
  }

  @Test
  void a_change_while_stopped_does_not_scale_the_last_good_release() {
    String file = web("deploy: {replicas: 2, update_config: {failure_action: rollback}}");
    shop.rollOut(file);
    shop.deploy(file.replace("web:1", "web:2"));
    type(STOP);
    shop.setImage(WEB, "web:2");
    assertThat(world.stored(WEB).lastGood().orElseThrow().spec().replicas()).isEqualTo(2);
    shop.deploy(file.replace("web:1", "web:3"));
    world.pass(2);
    shop.crash(WEB);
    world.pass(60);
    assertThat(world.running(WEB)).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"restart: always", "restart: 'no'"})
  void data_without_a_pin_is_found_again(String restart) {
    shop.isUnprotected = true;
    shop.rollOut(web(restart + ", volumes: ['data:/d']") + "\nvolumes: {data: {}}");
    List<String> nodes = world.nodesOf(WEB);
    type(STOP);
    world.deploy(
        world
            .stored(WEB)
            .spec()
            .withName("other")
            .withLabels(Map.of())
            .withReplicas(1)
            .withTaskTemplate(
                world
                    .stored(WEB)
                    .spec()
                    .taskTemplateOrEmpty()
                    .withContainerSpec(
                        world
                            .stored(WEB)
                            .spec()
                            .taskTemplateOrEmpty()
                            .containerOrEmpty()
                            .withMounts(List.of()))));
    world.pass(600);
    assertThat(world.nodesOf("other")).isEqualTo(nodes);
    type(START);
    assertThat(world.nodesOf(WEB)).isEqualTo(nodes);
  }

  @Test
  void a_start_is_not_failed_by_an_update_that_had_paused() {
    shop.rollOut(PAIR);
    shop.deploy(PAIR.replace("db:1", "db:2"));
    world.pass(2);
    shop.crash(DB);
    assertThat(world.status(DB)).startsWith("paused");
    type(STOP);
    world.submit(START.command("shop", new ServiceNames(List.of())));
    assertThat(List.of(part(DB), part(WEB))).allMatch(part -> part.state() == Rollout.PROGRESSING);
    world.pass(60);
    assertThat(List.of(part(DB), part(WEB))).allMatch(part -> part.state() == Rollout.CONVERGED);
  }

  @Test
  void a_start_also_starts_a_dependency_that_was_scaled_to_0() {
    shop.rollOut(PAIR);
    world.scale(DB, 0);
    type(STOP);
    type(START, WEB);
    shop.converge();
    assertThat(world.running(DB)).hasSize(1);
  }

  @Test
  void a_start_that_would_wait_for_ever_is_refused() {
    shop.rollOut(PAIR);
    world.scale(DB, 0);
    world.change(draft -> draft.state().revisionsOf("shop").forEach(draft::remove));
    world.force(DB); // now nothing tells how many it had

    type(STOP);
    assertThatThrownBy(() -> type(START)).hasMessageContaining("shop_db, which was scaled to 0");
  }

  @Test
  void an_unknown_service_stops_no_other() {
    shop.rollOut(PAIR);
    assertThatThrownBy(() -> type(STOP, WEB, "shop_cache")).hasMessageContaining("shop_cache");
    assertThat(world.running(WEB)).hasSize(2);
  }
}
