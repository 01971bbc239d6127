package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.agents.nettable.WholeTables;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.policy.RunningMove;
import dev.waggle.manager.core.reading.lists.ServiceStatusCounts;
import dev.waggle.manager.core.reading.lists.TaskList;
import dev.waggle.manager.core.rules.diagnosis.Diagnosis;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.network.MemberRow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When an unhealthy task is kept, in both layouts of {@code examples/shop}. */
class UnhealthyTasksTest {
  private static final String SINGLE =
      """
      services:
        web:
          image: web:1
          depends_on: {migrate: {condition: service_completed_successfully}}
          healthcheck: {test: 'true', interval: 5s, timeout: 5s}
          deploy: {replicas: 3, labels: {a: b}, update_config: {failure_action: rollback}}
        migrate: {image: 'migrate:1', depends_on: [db]}
        db:
          image: db:1
          healthcheck: {test: 'true', interval: 10s}
          deploy: {placement: {constraints: [node.hostname==n3]}}
      """;
  private static final String REPLICATED =
      SINGLE.replace(
          "deploy: {placement: {constraints: [node.hostname==n3]}}",
          """
          depends_on: [pg]
              deploy: {replicas: 3}
            pg:
              image: pg:1
              deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}\
          """);
  private static final int ROUND_SECONDS = 30;
  private static final int NOTICE_SECONDS = 30;

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;
  private List<Task> sick = List.of();

  private void deploy(String file) {
    shop.deploy(file);
    world.pass(20);
    world.end(world.running("shop_migrate"), TaskState.COMPLETE);
    shop.converge();
    world.pass(600);
  }

  private void sicken(int tasks) {
    sick =
        world.running("shop_web").stream()
            .filter(task ->
                tasks == 3 || !RunningMove.nodeName(world.state(), task.nodeId()).equals("n3"))
            .limit(tasks)
            .toList();
    world.setUnhealthy(sick, true);
  }

  /** The replica that replaces the one from there cannot become healthy without the database. */
  private void loseDatabaseNode() {
    world.hang(task -> task.serviceId().equals(Optional.of(world.stored("shop_web").id())));
    world.set("n3", NodeState.DOWN);
  }

  private long keptAfter(int seconds) {
    world.pass(seconds);
    return world.running("shop_web").stream()
        .filter(task -> sick.stream().anyMatch(one -> one.id().equals(task.id())))
        .count();
  }

  private Diagnosis web() {
    return new Diagnosis(world.state(), world.stored("shop_web"));
  }

  @Test
  void it_is_kept_while_a_transitive_dependency_is_away_and_for_a_round_after() {
    deploy(SINGLE);
    loseDatabaseNode();
    sicken(2);

    assertThat(keptAfter(3_600)).isEqualTo(2);
    assertThat(web().sentence().orElseThrow())
        .contains("2 of 3 tasks are unhealthy and kept, because shop_db is not ready");

    world.set("n3", NodeState.READY);
    assertThat(keptAfter(ROUND_SECONDS - 1)).isEqualTo(2);
    assertThat(keptAfter(5)).isZero();
  }

  @Test
  void an_earlier_failure_of_its_slot_is_not_given_as_the_reason() {
    deploy(SINGLE);
    world.end(world.running("shop_web"), TaskState.FAILED);
    world.pass(600);
    world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of("shop_db"))));
    sicken(3);

    assertThat(keptAfter(60)).isEqualTo(3);
    assertThat(shop.status().services())
        .anyMatch(part -> part.text().endsWith("kept, because shop_db is not ready"));
  }

  @Test
  void a_paused_dependency_is_not_ready() {
    deploy(SINGLE);
    world.reportContainers(world.running("shop_db"), own -> own.withPaused(true));
    sicken(3);

    assertThat(keptAfter(3_600)).isEqualTo(3);

    world.reportContainers(world.running("shop_db"), own -> own.withPaused(false));
    assertThat(keptAfter(ROUND_SECONDS - 1)).isEqualTo(3);
    assertThat(keptAfter(5)).isZero();
  }

  @Test
  void a_task_that_recovers_is_green_again_and_its_next_fault_is_judged_afresh() {
    deploy(SINGLE);
    world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of("shop_db"))));
    sicken(3);
    assertThat(keptAfter(600)).isEqualTo(3);
    assertThat(web().health()).isEqualTo(Health.BAD);
    assertThat(ServiceStatusCounts.of(world.state(), world.stored("shop_web")).runningTasks())
        .isZero();
    assertThat(shop.status().services())
        .anyMatch(part -> part.text().contains("kept, because shop_db is not ready"));

    world.submit(StackSwitch.START.command("shop", new ServiceNames(List.of("shop_db"))));
    world.setUnhealthy(sick, false);

    assertThat(keptAfter(600)).isEqualTo(3);
    assertThat(web().health()).isEqualTo(Health.OK);
    sicken(1);
    assertThat(keptAfter(NOTICE_SECONDS - 1)).isOne();
    assertThat(keptAfter(3)).isZero();
  }

  @Test
  void a_new_leader_keeps_it_although_the_dependency_was_noticed_after_the_task() {
    deploy(SINGLE);
    sicken(2);
    world.pass(NOTICE_SECONDS - 2);
    world.newLeader(Duration.ofHours(1));
    loseDatabaseNode();

    assertThat(keptAfter(ROUND_SECONDS * 10)).isEqualTo(2);
  }

  @Test
  void a_failover_keeps_it_but_a_dependency_that_stays_one_short_does_not() {
    deploy(REPLICATED);
    world.set("n3", NodeState.DOWN);
    world.pass(10);
    sicken(2);

    assertThat(keptAfter(120)).isEqualTo(2);
    assertThat(web().sentence().orElseThrow()).endsWith("has just lost a replica");
    assertThat(keptAfter(ROUND_SECONDS)).isZero();

    world.pass(600);
    sicken(1);
    assertThat(keptAfter(NOTICE_SECONDS + 2)).isZero();
  }

  @Test
  void a_replica_that_comes_back_does_not_end_the_wait_at_once() {
    deploy(REPLICATED);
    world.set("n3", NodeState.DISCONNECTED);
    sicken(2);
    world.pass(NOTICE_SECONDS + 10);
    world.set("n3", NodeState.READY);

    assertThat(keptAfter(ROUND_SECONDS - 1)).isEqualTo(2);
    assertThat(keptAfter(120)).isZero();
  }

  @Test
  void it_gets_its_round_if_the_dependency_returned_just_before_its_last_failed_check() {
    deploy(
        SINGLE
            .replace("interval: 5s", "interval: 30s")
            .replace("deploy: {pl", "deploy: {labels: {dev.waggle.replace-unhealthy: 1h}, pl"));
    world.setUnhealthy(world.running("shop_db"), true);
    world.pass(90);
    world.setUnhealthy(world.running("shop_db"), false);
    world.pass(2);
    sicken(3);

    assertThat(keptAfter(100)).isEqualTo(3);
    assertThat(keptAfter(10)).isZero();
  }

  @Test
  void a_cron_job_that_it_depends_on_does_not_keep_it_for_ever() {
    shop.deploy(
        """
        services:
          web: {image: 'web:1', deploy: {labels: {dev.waggle.depends-on: sync}}}
          sync:
            image: sync:1
            deploy: {mode: replicated-job, labels: {dev.waggle.cron: '* * * * *'}}
        """);
    for (int runs = 0; runs < 15; runs++) {
      while (world.running("shop_sync").isEmpty()) {
        world.pass(1);
      }
      if (runs == 5) {
        sicken(3);
        assertThat(keptAfter(30)).isOne();
      }
      world.end(world.running("shop_sync"), TaskState.COMPLETE);
    }

    assertThat(keptAfter(0)).isZero();
  }

  @Test
  void one_crashing_replica_of_a_dependency_does_not_keep_it_for_ever() {
    deploy(REPLICATED);
    sicken(1);

    for (int crashes = 0; crashes < 10; crashes++) {
      shop.crash("shop_pg");
      world.pass(20);
    }

    assertThat(keptAfter(0)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_healthy_sibling_shows_that_the_dependency_is_not_the_cause(boolean isCrashing) {
    deploy(SINGLE);
    if (!isCrashing) {
      world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of("shop_db"))));
    }
    sicken(1);

    for (int crashes = 0; crashes < 15; crashes++) {
      if (isCrashing) {
        shop.crash("shop_db");
      }
      world.pass(15);
    }

    assertThat(keptAfter(0)).isZero();
  }

  @Test
  void siblings_get_a_round_to_fail_too_and_to_recover_too() {
    deploy(SINGLE);
    world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of("shop_db"))));
    world.pass(600);
    sicken(1);
    world.pass(ROUND_SECONDS - 1);
    sicken(3);
    assertThat(keptAfter(600)).isEqualTo(3);

    world.setUnhealthy(sick.subList(0, 1), false);
    assertThat(keptAfter(ROUND_SECONDS - 1)).isEqualTo(3);
    assertThat(keptAfter(5)).isOne();
  }

  @ParameterizedTest
  @CsvSource({"10m, 599, 1", "10m, 603, 0", "never, 9000, 1", "NEVER, 9000, 1"})
  void the_label_keeps_it_in_any_case(String value, int seconds, int kept) {
    deploy(SINGLE.replace("a: b", "dev.waggle.replace-unhealthy: " + value));
    sicken(1);

    assertThat(keptAfter(seconds)).isEqualTo(kept);
  }

  @Test
  void it_gets_connections_only_while_no_sibling_is_healthy() {
    deploy(SINGLE);
    sicken(2);
    assertThat(serving()).isOne();
    assertThat(listedAsRunning()).isOne();

    sicken(3);
    assertThat(serving()).isEqualTo(3);
    assertThat(listedAsRunning()).isEqualTo(3);
  }

  private long serving() {
    return WholeTables.of(world.state(), sick.getFirst().nodeId().orElseThrow()).members().stream()
        .filter(row -> row.service().equals(sick.getFirst().serviceId()))
        .filter(row -> row.trafficState() == MemberRow.TrafficState.SERVING)
        .count();
  }

  /** As Traefik asks. */
  private long listedAsRunning() {
    return TaskList.of(
            world.state(),
            Map.of("service", List.of("shop_web"), "desired-state", List.of("running")))
        .orThrow()
        .stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .count();
  }

  @Test
  void it_counts_against_max_unavailable() {
    deploy(SINGLE.replace("a: b", "dev.waggle.max-unavailable: '1'"));
    sicken(1);

    assertThat(Unavailability.of(world.state(), world.stored("shop_web")).orElseThrow().room())
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void an_update_waits_for_its_unhealthy_task_and_fails_if_that_does(boolean recovers) {
    deploy(SINGLE.replace("rollback}", "rollback, delay: 3s}"));
    shop.setImage("shop_web", "web:2");
    while (!world.starts().contains("web:2")) {
      world.pass(1);
    }
    sick =
        world.running("shop_web").stream()
            .filter(task -> task.bookkeeping().monitorPeriod().isPresent())
            .toList();
    world.setUnhealthy(sick, true);

    world.pass(NOTICE_SECONDS - 2);
    assertThat(world.starts()).containsOnlyOnce("web:2");
    assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
    if (recovers) {
      world.setUnhealthy(sick, false);
    }

    world.pass(60);
    assertThat(world.status("shop_web")).startsWith(recovers ? "completed" : "rollback_completed");
  }
}
