package dev.waggle.manager.core.commands.stack;

import static dev.waggle.manager.core.commands.stack.Shop.FILE;
import static dev.waggle.manager.core.commands.stack.Shop.WITH_JOB;
import static dev.waggle.manager.core.commands.stack.Shop.lines;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRows;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.Epoch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StackRollbackTest {
  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  @Test
  void it_restores_digest_and_services_but_no_old_secret_without_a_registry() {
    String pinned = shop.registry.push("web:1", 'a');
    shop.rollOut(FILE);
    shop.registry.push("web:1", 'b');
    for (String next : List.of("second", "third")) {
      shop.files.put("key.txt", next);
      shop.deploy(shop.request(FILE.replace("  db:", "  cache:")).withPrune(true));
      shop.converge();
    }

    assertThat(lines(shop.rollBack("{\"Revision\":1}").changes()))
        .containsExactly(
            "remove shop_cache", "create shop_db Image Replicas", "update shop_web Image");
    shop.converge();
    assertThat(shop.image("shop_web")).isEqualTo(pinned);
    assertThat(shop.key().spec().data()).contains(Shop.bytes("third"));
    assertThat(world.status("shop_web")).startsWith("rollback_completed");
  }

  @Test
  void it_skips_failed_revisions_and_spares_the_tasks_that_they_never_reached() {
    shop.rollOut(FILE);
    for (String image : List.of("web:2", "web:3")) {
      shop.files.put("key.txt", image);
      shop.deploy(
          FILE.replace("web:1", image)
              .replace("replicas: 2", "replicas: 2, update_config: {delay: 1m}"));
      shop.crash("shop_web");
    }
    List<Task> spared = world.running("shop_web");

    assertThat(shop.rollBack().target()).contains(1L);
    shop.converge();
    assertThat(spared).hasSize(1).isSubsetOf(world.running("shop_web"));
    assertThat(shop.history())
        .containsExactly(
            "4 rollback converged", "3 deploy failed", "2 deploy failed", "1 deploy converged");
  }

  @Test
  void no_job_runs_and_a_failed_one_blocks_nothing() {
    shop.rollOut(WITH_JOB);
    shop.deploy(WITH_JOB.replace(":1", ":2"));
    shop.crash("shop_migrate");
    List<String> started = world.starts();

    shop.rollBack();
    shop.converge();
    assertThat(shop.image("shop_migrate")).isEqualTo("migrate:1");
    assertThat(world.starts()).isEqualTo(started);

    shop.setImage("shop_web", "web:fix");
    shop.converge();
    shop.rollOut(WITH_JOB.replace(":1", ":3"));
    assertThat(world.starts()).endsWith("web:fix", "migrate:3", "web:3");
  }

  @Test
  void a_job_that_returns_does_not_run() {
    shop.rollOut(WITH_JOB);
    shop.deploy(shop.request("services: {db: {image: db}}").withPrune(true));
    shop.rollBack();
    shop.converge();
    assertThat(world.tasks("shop_migrate")).isEmpty();
    assertThat(world.running("shop_web")).hasSize(1);
  }

  @Test
  void the_first_deploy_over_dockers_stack_can_be_undone() {
    shop.rollOut(FILE);
    world.change(draft -> shop.stack().revisions().forEach(draft::remove));
    shop.files.put("key.txt", "second");

    assertThat(shop.deploy(FILE.replace("${TOKEN}", "x")).dialect()).isEqualTo(Dialect.DOCKER);
    shop.rollBack();
    assertThat(shop.history()).endsWith("1 found converged");
    assertThat(shop.key().spec().data()).contains(Shop.bytes("first-key"));
  }

  @Test
  void it_undoes_the_change_of_another_client_but_scaling_is_none() {
    shop.rollOut(FILE);
    shop.rollOut(FILE.replace("web:1", "web:2"));
    shop.setImage("shop_web", "web:3");
    assertThat(shop.rollBack().target()).contains(2L);

    shop.converge();
    shop.rollOut(FILE.replace("web:1", "web:4"));
    world.scale("shop_web", 3);
    shop.rollBack();
    assertThat(shop.image("shop_web")).isEqualTo("web:2");
  }

  @Test
  void it_is_refused_without_a_target_after_a_newer_deploy_and_for_a_removed_secret() {
    shop.rollOut(FILE);
    assertThatThrownBy(shop::rollBack).hasMessageContaining("has no earlier revision");
    shop.rollOut(FILE.replace("[key]", "[]"));
    assertThatThrownBy(() -> shop.rollBack("{\"From\":1}"))
        .hasMessageContaining("no longer the newest");
    assertThatThrownBy(() -> shop.rollBack("{\"Revision\":7}"))
        .hasMessageContaining("has no revision 7");
    world.submit(SecretCommands.remove("shop_key"));
    assertThatThrownBy(shop::rollBack).hasMessageContaining("secret not found: shop_key");
  }

  @Test
  void an_external_secret_that_was_rotated_is_no_drift_and_stays_rotated() {
    world.submit(
        SecretCommands.create(
            EngineJson.api().fromJson("{\"Name\":\"key\",\"Data\":\"YQ==\"}", SecretSpec.class)));
    String file = FILE.replace("{file: key.txt}", "{external: true}");
    shop.rollOut(file);
    shop.rollOut(file.replace("db:1", "db:2"));
    world.submit(SecretCommands.replace("key", Shop.bytes("new"), Optional.empty()));

    assertThat(shop.status().drift()).isEmpty();
    assertThat(lines(shop.rollBack().changes())).containsExactly("update shop_db Image");
  }

  @Test
  void ten_revisions_stay_with_their_secrets_and_the_last_good_one_is_among_them() {
    shop.rollOut(FILE);
    world.hang(_ -> true);
    for (int i = 0; i < 14; i++) {
      shop.files.put("key.txt", "key " + i);
      shop.deploy(FILE);
      world.pass(2);
    }
    assertThat(shop.history()).hasSize(10).endsWith("7 deploy progressing", "1 deploy converged");
    assertThat(world.state().secrets()).hasSize(10);
  }

  @Test
  void large_revisions_push_out_the_oldest() {
    for (String name : List.of("shop", "blog")) {
      for (int i = 0; i < 10; i++) {
        shop.files.put("page", Integer.toString(i).repeat(900_000));
        shop.submit(
            shop.command(
                name,
                shop.request(
                    "services: {web: {image: x, configs: [page]}}\nconfigs: {page: {file: page}}")));
        world.pass(10);
      }
    }
    assertThat(shop.history()).hasSize(8).startsWith("10 deploy converged");
    assertThat(world.state().revisionBytes()).isLessThan(Revisions.MAX_BYTES);
  }

  @Test
  void revisions_survive_a_snapshot_and_go_with_the_last_service() {
    shop.rollOut(FILE);
    shop.files.put("key.txt", "second");
    shop.rollOut(FILE);
    ClusterState copy =
        ClusterState.of(
            EngineJson.log()
                .fromCbor(EngineJson.log().toCbor(world.state().snapshot()), Snapshot.class));
    assertThat(copy.revisionsOf("shop")).hasSize(2).isEqualTo(shop.stack().revisions());

    world.submit(ServiceCommands.remove("shop_web"));
    world.pass(3);
    assertThat(world.state().supersededSecrets()).hasSize(1);
    world.submit(ServiceCommands.remove("shop_db"));
    assertThat(world.state().stackRevisions()).isEmpty();
    assertThat(world.state().supersededSecrets()).isEmpty();
  }

  @Test
  void it_is_no_way_around_a_migration_that_never_worked() {
    String file =
        WITH_JOB.replace("replicated-job", "replicated-job, restart_policy: {condition: none}");
    for (int i = 0; i < 2; i++) {
      shop.deploy(file);
      shop.crash("shop_migrate");
    }
    assertThatThrownBy(shop::rollBack).hasMessageContaining("no earlier revision that worked");
    shop.rollBack("{\"Revision\":1}");
    world.pass(20);
    assertThat(world.starts()).doesNotContain("web:1");
  }

  @Test
  void a_service_returns_in_its_old_mode_with_the_login_of_its_stack() {
    shop.rollOut(FILE);
    world.submit(ServiceCommands.remove("shop_web"));
    shop.rollOut(FILE.replace("replicas: 2", "mode: global"));
    Service db = world.stored("shop_db");
    world.submit(
        ServiceCommands.update(
            "shop_db",
            new ServiceUpdate(
                db.version().index(),
                db.spec(),
                Optional.of("login"),
                ServiceUpdate.AuthFrom.SPEC)));
    shop.rollBack();
    shop.converge();
    assertThat(world.running("shop_web")).hasSize(2);
    assertThat(world.stored("shop_web").bookkeeping().registryAuth()).contains("login");
  }

  @Test
  void a_login_does_not_follow_the_image_to_another_registry_and_returns_with_it() {
    shop.rollOut(FILE.replace("db:1", "own.test/db:1"));
    Service db = world.stored("shop_db");
    world.submit(
        ServiceCommands.update(
            "shop_db",
            new ServiceUpdate(
                db.version().index(),
                db.spec(),
                Optional.of("login"),
                ServiceUpdate.AuthFrom.SPEC)));
    shop.rollOut(FILE.replace("db:1", "own.test/other:2"));
    assertThat(world.stored("shop_db").bookkeeping().registryAuth()).contains("login");
    shop.rollOut(FILE.replace("db:1", "foreign.test/db:3"));
    assertThat(world.stored("shop_db").bookkeeping().registryAuth()).isEmpty();
    shop.rollBack();
    assertThat(world.stored("shop_db").bookkeeping().registryAuth()).contains("login");
  }

  @Test
  void the_history_has_one_row_for_each_deploy_and_rollback() {
    shop.rollOut(FILE);
    shop.rollOut(FILE.replace("web:1", "web:2"));
    shop.rollBack();
    HistoryLine line =
        new HistoryLine(world.state().cluster().orElseThrow().id(), new Epoch(1, "a"));
    assertThat(
            world.entries().stream()
                .flatMap(entry -> HistoryRows.of(line, entry, Instant.EPOCH).stream())
                .filter(row -> row.type().equals("stack"))
                .map(row -> row.facts().message().orElseThrow()))
        .containsExactly("revision 1", "revision 2", "revision 3, as 1 was");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "dev.waggle.cron: manual"})
  void a_job_stays_with_its_volume(String schedule) {
    shop.isUnprotected = true; // only the label pins
    world.withEmptyDisks();

    String file =
        """
        services:
          backup:
            image: backup:1
            volumes: ["data:/data"]
            deploy:
              mode: replicated-job
              labels:
                team: shop
                %s
                #pin
        volumes: {data: {}}
        """
            .formatted(schedule);
    shop.rollOut(file);
    StackRevision first = shop.stack().newest().orElseThrow();
    world.change(draft ->
        draft.put(
            first.withMemory(first.memory().map(old -> old.withRules(StackMemory.DATA_STAYS)))));
    shop.rollOut(file.replace("#pin", "dev.waggle.volumes: pinned"));
    world.force("shop_backup");
    world.pass(3);
    assertThat(world.running("shop_backup")).hasSize(1);

    shop.rollBack();

    assertThat(world.stored("shop_backup").spec().labelsOrEmpty())
        .doesNotContainKey("dev.waggle.volumes");
    assertThat(world.stored("shop_backup").policies().pinned()).isTrue();
  }

  @Test
  void an_automatic_rollback_finds_its_secret_after_two_bad_releases() {
    shop.rollOut(FILE);
    Secret key = shop.key();
    world.hang(_ -> true);
    for (String image : List.of("web:2", "web:3")) {
      shop.files.put("key.txt", image);
      shop.deploy(
          FILE.replace("web:1", image)
              .replace("replicas: 2", "replicas: 1, update_config: {failure_action: rollback}"));
      world.pass(5);
    }
    world.change(draft -> shop.stack().revisions().forEach(draft::remove));
    world.end(
        world.tasks("shop_web").stream().filter(DesiredState::isWanted).toList(), TaskState.FAILED);
    assertThat(shop.image("shop_web")).isEqualTo("web:1");
    assertThat(world.state().secrets().contains(key.id())).isTrue();
  }

  @Test
  void it_skips_a_found_update_that_never_ran() {
    shop.rollOut(FILE);
    world.hang(_ -> true);
    shop.setImage("shop_web", "web:2");
    shop.deploy(FILE.replace("web:1", "web:3"));
    shop.rollBack();
    assertThat(shop.image("shop_web")).isEqualTo("web:1");
  }
}
