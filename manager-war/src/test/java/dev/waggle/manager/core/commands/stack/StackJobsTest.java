package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.PayloadIds;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrations and cron jobs across deploys and rollbacks. The wall clock begins at 07:00 UTC. */
class StackJobsTest {
  private static final String MIGRATE = "shop_migrate";
  private static final String REPORT = "shop_report";
  private static final String CRON =
      """
        report:
          image: report:1
          depends_on: [migrate]
          deploy:
            mode: replicated-job
            labels: {dev.waggle.cron: "* * * * *"}
      """;
  private static final String CRON_AFTER_WEB =
      Shop.WITH_JOB
          + "    deploy: {update_config: {failure_action: rollback}}\n"
          + CRON.replace("[migrate]", "[web]");
  private static final String NOWHERE = "      placement: {constraints: [node.hostname==gone]}\n";

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  private static String release(int number) {
    return (Shop.WITH_JOB + CRON).replace(":1", ":" + number);
  }

  private static String withMigrationLabel(int number, String label) {
    return release(number).replace("job}", "job, labels: {dev.waggle." + label + "}}");
  }

  private void complete(String job) {
    world.end(world.running(job), TaskState.COMPLETE);
    world.pass(4);
  }

  private void failMigration() {
    for (int attempt = 0; attempt < Rollout.ATTEMPTS; attempt++) {
      shop.crash(MIGRATE);
    }
  }

  private void startSecondRelease(String yaml) {
    shop.rollOut(yaml.replace(":2", ":1"));
    shop.deploy(yaml);
    world.pass(2);
  }

  @Test
  void a_run_without_a_node_follows_a_deploy() {
    shop.rollOut(release(1) + NOWHERE);
    world.pass(40);
    shop.rollOut(release(2));
    assertThat(world.starts()).contains("report:2").doesNotContain("report:1");
  }

  @Test
  void a_run_without_a_node_follows_a_rollback() {
    shop.rollOut(release(1));
    shop.rollOut(release(2) + NOWHERE);
    world.pass(20);
    shop.rollBack();
    world.pass(3);
    assertThat(world.starts()).contains("report:1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"replicated-job", "global-job"})
  void a_run_that_is_pulling_follows_a_replaced_secret(String mode) {
    shop.rollOut(
        Shop.WITH_JOB
            + CRON.replace("replicated-job", mode)
            + "    secrets: [key]\nsecrets: {key: {file: key.txt}}");
    world.hang(_ -> true);
    world.pass(40);
    world.submit(SecretCommands.replace("shop_key", Shop.bytes("second"), Optional.empty()));
    world.hang(_ -> false);
    world.pass(3);
    assertThat(world.running(REPORT))
        .isNotEmpty()
        .allMatch(task -> PayloadIds.of(world.state().templateOf(task)).contains(shop.key().key()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'* * * * *'", "'1 * * * *', dev.waggle.cron.late: 1m"})
  void a_run_that_cannot_start_fails_at_the_next_or_when_it_is_late(String schedule) {
    shop.rollOut(release(1).replace("\"* * * * *\"", schedule) + NOWHERE);
    world.pass(100);
    assertThat(world.warnings())
        .singleElement()
        .asString()
        .contains("07:01 UTC failed: it could not start", "no suitable node");
  }

  @Test
  void a_migration_gives_up_with_its_deploy_and_the_next_deploy_tries_again() {
    startSecondRelease(release(2));
    failMigration();
    world.newLeader(Duration.ZERO);
    world.pass(10);
    assertThat(world.running(MIGRATE)).isEmpty();
    assertThat(shop.status().state()).isEqualTo(Rollout.FAILED);
    assertThat(world.warnings().toString()).contains("Deploy again");

    shop.rollOut(release(2));
    assertThat(world.starts()).contains("web:2");
  }

  @Test
  void without_a_deploy_to_fail_a_migration_gives_up_after_ten_minutes() {
    shop.rollOut(Shop.WITH_JOB);
    shop.setImage(MIGRATE, "migrate:2");
    shop.setImage("shop_web", "web:2");
    for (int attempt = 0; attempt < 200 && world.status(MIGRATE).isEmpty(); attempt++) {
      shop.crash(MIGRATE);
    }
    assertThat(world.status("shop_web"))
        .startsWith("paused")
        .containsPattern("gave up after 1\\d\\d attempts");
  }

  @ParameterizedTest
  @ValueSource(strings = {"report:1", "report:2"})
  void cron_runs_the_live_release_while_a_migration_has_failed(String image) {
    startSecondRelease(release(2).replace("report:2", image));
    failMigration();
    world.pass(30);
    assertThat(world.starts()).endsWith("report:1");
    complete(REPORT);

    world.force(REPORT);
    assertThat(world.status(REPORT)).startsWith("paused: waits for shop_migrate");
    world.pass(60);
    assertThat(world.starts()).endsWith("report:1", "report:1");

    shop.rollOut(release(3));
    world.pass(40);
    assertThat(world.starts()).endsWith("report:3");
  }

  @Test
  void cron_keeps_the_release_that_its_dependency_went_back_to() {
    startSecondRelease(CRON_AFTER_WEB.replace(":1", ":2"));
    failMigration();
    world.pass(30);
    assertThat(world.starts()).endsWith("report:1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"replicated-job", "global-job"})
  void a_second_deploy_waits_for_the_running_migration(String mode) {
    startSecondRelease(release(2).replace("replicated-job", mode));
    List<Task> first = world.running(MIGRATE);
    shop.deploy(release(3).replace("replicated-job", mode));
    world.pass(100);
    assertThat(world.running(MIGRATE)).isEqualTo(first);
    assertThat(shop.status().toString()).contains("its previous run is still running");

    complete(MIGRATE);
    assertThat(world.starts()).contains("migrate:3").doesNotContain("web:3");
    complete(MIGRATE);
    assertThat(world.starts()).contains("web:3").doesNotContain("web:2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"force", "timeout", "drain", "down"})
  void the_wait_for_a_migration_that_hangs_can_end(String how) {
    startSecondRelease(release(2));
    shop.deploy(release(3));
    String node = world.nodesOf(MIGRATE).getFirst();
    switch (how) {
      case "force" -> world.force(MIGRATE);
      case "timeout" -> shop.deploy(withMigrationLabel(3, "timeout: 8s"));
      case "drain" -> world.set(node, Availability.DRAIN);
      default -> world.set(node, NodeState.DOWN);
    }
    world.pass(12);
    assertThat(world.starts()).contains("migrate:3");
    assertThat(world.running(MIGRATE)).hasSize(1);
  }

  @Test
  void a_migration_on_a_lost_node_is_withdrawn_when_the_next_one_is_released() {
    startSecondRelease(release(2));
    Task first = world.running(MIGRATE).getFirst();
    String node = world.nodesOf(MIGRATE).getFirst();
    shop.deploy(release(3));
    int entry = world.entries().size();
    world.set(node, NodeState.DOWN);
    assertThat(world.entries().get(entry).state().tasks().get(first.id()))
        .map(Task::desiredState)
        .contains(TaskState.REMOVE);
  }

  @Test
  void a_timeout_fails_a_migration_and_its_deploy() {
    startSecondRelease(withMigrationLabel(2, "timeout: 10s"));
    world.pass(20);
    assertThat(world.running(MIGRATE)).isEmpty();
    assertThat(world.status("shop_web")).startsWith("paused").contains("timeout");
    shop.rollBack();
    shop.converge();
    assertThat(world.warnings()).isEmpty();
  }

  @Test
  void a_manual_job_must_run_its_new_spec_before_its_dependents_go_on() {
    for (int number = 1; number <= 2; number++) {
      shop.deploy(withMigrationLabel(number, "cron: manual"));
      world.pass(15);
      assertThat(world.starts()).doesNotContain("web:" + number);
      world.force(MIGRATE);
      world.pass(1);
      complete(MIGRATE);
      assertThat(world.starts()).contains("web:" + number);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_withdrawn_migration_that_is_pulling_never_starts(boolean rollback) {
    shop.rollOut(release(1));
    world.hang(_ -> true);
    shop.deploy(release(2));
    world.pass(2);
    if (rollback) {
      world.rollBack(MIGRATE);
    } else {
      shop.deploy(release(3));
    }
    world.hang(_ -> false);
    world.pass(3);
    assertThat(world.running(MIGRATE)).hasSize(1);
    assertThat(world.starts()).doesNotContain("migrate:2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_running_migration_is_not_pruned(boolean rollback) {
    String without = "services: {web: {image: 'web:0'}}";
    DeployRequest prune = shop.request(without).withPrune(true);
    shop.rollOut(without);
    shop.deploy(Shop.WITH_JOB);
    world.pass(2);
    StackPlan plan = rollback ? shop.rollBack() : shop.deploy(prune).plan().orElseThrow();
    assertThat(plan.notes().toString()).contains("job shop_migrate is running, and stays");
    assertThat(shop.stack().newest().orElseThrow().leftOver()).containsExactly(MIGRATE);
    shop.crash(MIGRATE);
    shop.converge();
    assertThat(world.starts()).containsOnlyOnce("migrate:1");

    shop.deploy(prune);
    assertThat(shop.stack().service(MIGRATE)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_forced_run_waits_for_the_newest_spec_after_another_write(boolean rollback) {
    startSecondRelease(release(2));
    failMigration();
    world.force(REPORT);
    shop.setImage(REPORT, "report:9");
    world.pass(2);
    assertThat(world.running(REPORT)).isEmpty();
    if (rollback) {
      shop.rollBack();
      shop.converge();
    } else {
      shop.rollOut(release(3));
    }
    assertThat(world.starts())
        .filteredOn(image -> image.startsWith("report"))
        .containsExactly(rollback ? "report:1" : "report:3");
  }

  @Test
  void a_node_that_joins_a_finished_global_job_gets_the_whole_timeout() {
    world.set("n3", Availability.DRAIN);
    shop.rollOut(withMigrationLabel(1, "timeout: 10s").replace("replicated-job", "global-job"));
    world.set("n3", Availability.ACTIVE);
    world.pass(5);
    assertThat(world.nodesOf(MIGRATE)).containsExactly("n3");
    world.pass(10);
    assertThat(world.status(MIGRATE)).contains("timeout");
  }

  @ParameterizedTest
  @ValueSource(strings = {"report:2", "report:3"})
  void an_old_rollback_does_not_hold_the_next_deploy(String image) {
    startSecondRelease(CRON_AFTER_WEB.replace(":1", ":2"));
    failMigration();
    world.pass(2);
    shop.rollOut(CRON_AFTER_WEB.replace("report:1", image));
    world.pass(10);
    assertThat(world.starts()).endsWith(image);
  }

  @Test
  void the_rollout_says_that_the_new_spec_of_a_cron_job_waits() {
    startSecondRelease(release(2));
    assertThat(shop.status().toString()).contains("its new spec waits for shop_migrate");
    failMigration();
    assertThat(shop.status().services()).allMatch(part -> part.state() == Rollout.FAILED);
  }

  @Test
  void the_timeout_of_a_held_spec_spares_the_live_release() {
    shop.rollOut(release(1));
    shop.deploy(release(2).replace("labels: {", "labels: {dev.waggle.timeout: 2s, "));
    failMigration();
    world.pass(40);
    assertThat(world.running(REPORT)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"timeout: 5s", "timeout: 1h"})
  void a_running_migration_keeps_its_own_timeout(String next) {
    startSecondRelease(withMigrationLabel(2, "timeout: 30s"));
    StackPlan plan = shop.deploy(withMigrationLabel(3, next));
    world.pass(20);
    assertThat(world.starts()).doesNotContain("migrate:3");
    world.pass(15);
    assertThat(world.starts()).contains("migrate:3");
    assertThat(plan.notes().toString()).contains("timeout of 30");
  }
}
