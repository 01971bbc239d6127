package dev.waggle.manager.core.commands.stack;

import static dev.waggle.manager.core.commands.stack.StackSwitch.START;
import static dev.waggle.manager.core.commands.stack.StackSwitch.STOP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What has ended or was stopped stays so. */
class EndedAndStoppedTest {
  private static final String WEB = "shop_web";
  private static final String MIGRATE = "shop_migrate";
  private static final String APP =
      """
      services:
        db: {image: db}
        admin: {image: admin, depends_on: [db]}
        migrate: {image: 'web:1', depends_on: [db], deploy: {mode: replicated-job}}
        web: {image: 'web:1', depends_on: [migrate]}
        worker: {image: 'web:1', depends_on: [migrate]}
      """;
  private static final String NEXT = APP.replace("web:1", "web:2");

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  @BeforeEach
  void nobodyConfirms() {
    shop.attended = false;
  }

  private static String web(String more) {
    return "services: {web: {image: 'web:1', " + more + "}}";
  }

  private void type(StackSwitch verb, String... services) {
    world.submit(verb.command("shop", new ServiceNames(List.of(services))));
    world.pass(10);
  }

  private List<String> images(String service) {
    return world.running(service).stream()
        .map(task -> world.state().templateOf(task).containerOrEmpty().imageOrEmpty())
        .toList();
  }

  private void passes() {
    world.pass(20);
    assertThat(shop.status().verdictOrState()).as("%s", shop.status()).isEqualTo(Rollout.CONVERGED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "deploy: {replicas: 2}",
        "deploy: {mode: global}",
        "volumes: [/data]",
        "deploy: {labels: {dev.waggle.autoscale: 2-4, dev.waggle.autoscale.cpu: 70%}}, cpus: 1"
      })
  void a_push_stores_the_release_of_a_stopped_service_and_a_start_runs_it(String more) {
    shop.rollOut(web(more));
    shop.disks.settle(world);
    int replicas = world.running(WEB).size();
    type(STOP);
    assertThat(shop.deploy(web(more)).changes()).isEmpty();
    String next = web(more).replace("web:1", "web:2");
    assertThat(shop.deploy(next).stopped()).contains(List.of(WEB));
    passes();
    assertThat(world.running(WEB)).isEmpty();
    assertThat(shop.stack().newest().orElseThrow().isGood()).isFalse();

    type(START);
    world.pass(40);
    assertThat(images(WEB)).hasSize(replicas).containsOnly("web:2");
    assertThat(shop.plan(next).changes()).isEmpty();
    assertThat(shop.stack().newest().orElseThrow().isGood()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_migration_waits_for_a_start_or_a_confirmed_plan(boolean byPlan) {
    shop.rollOut(APP);
    type(STOP, WEB);
    assertThat(shop.deploy(NEXT).stopped()).contains(List.of(MIGRATE, WEB));
    passes();
    assertThat(shop.deploy(NEXT).changes()).isEmpty();
    assertThat(world.running(MIGRATE)).isEmpty();
    assertThat(images("shop_worker")).containsExactly("web:1");

    if (byPlan) {
      shop.attended = true;
      assertThat(shop.deploy(NEXT).stopped()).isEmpty();
      world.pass(10);
    } else {
      type(START, WEB);
    }
    assertThat(images(MIGRATE)).containsExactly("web:2");
    assertThat(world.running(WEB)).isEmpty();
    shop.end(MIGRATE, TaskState.COMPLETE);
    shop.converge();
    assertThat(images(WEB)).containsExactly("web:2");
    assertThat(images("shop_worker")).containsExactly("web:2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"web:1", "flyway"})
  void a_job_that_nothing_waits_for_runs_with_the_last_start(String image) {
    String file =
        APP.replace(", depends_on: [migrate]", "")
            .replace("migrate: {image: 'web:1'", "migrate: {image: '" + image + "'");
    shop.rollOut(file);
    type(STOP, WEB, "shop_worker");
    shop.deploy(file.replace("web:1", "web:2"));
    passes();
    type(START, WEB);
    assertThat(world.running(MIGRATE)).isEmpty();
    type(START, "shop_worker");
    assertThat(world.running(MIGRATE)).hasSize(1);
  }

  @Test
  void a_renamed_service_stays_stopped_until_a_start() {
    shop.rollOut(APP);
    type(STOP, WEB);

    assertThat(shop.deploy(APP.replace("web: {", "site: {") + "  new: {image: new}").stopped())
        .contains(List.of(MIGRATE, "shop_site"));
    passes();
    assertThat(world.running("shop_new")).hasSize(1);

    type(START);
    shop.end(MIGRATE, TaskState.COMPLETE);
    shop.converge();
    assertThat(images("shop_site")).containsExactly("web:1");
  }

  @Test
  void a_stopped_tool_holds_up_no_release() {
    shop.rollOut(APP);
    type(STOP, "shop_admin");
    shop.rollOut(NEXT);
    assertThat(images(WEB)).containsExactly("web:2");
    assertThat(world.running("shop_admin")).isEmpty();
  }

  @Test
  void a_migration_that_runs_already_may_finish() {
    shop.rollOut(APP);
    shop.deploy(NEXT);
    world.pass(5);
    type(STOP, WEB);
    shop.deploy(APP.replace("web:1", "web:3"));
    passes();
    assertThat(images(MIGRATE)).containsExactly("web:2");
  }

  @Test
  void a_rollback_that_nobody_confirms_starts_nothing() {
    shop.rollOut(APP);
    shop.rollOut(NEXT);
    type(STOP, WEB);
    assertThat(shop.rollBack("{\"From\":2}").stopped()).contains(List.of(WEB));
    passes();
    assertThat(world.running(WEB)).isEmpty();
    type(START, WEB);
    assertThat(images(WEB)).containsExactly("web:1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "deploy: {replicas: 2}",
        "volumes: [/data]",
        "deploy: {labels: {dev.waggle.autoscale: 2-4, dev.waggle.autoscale.cpu: 70%}}, cpus: 1"
      })
  void a_scale_to_0_is_a_stop(String more) {
    shop.rollOut(web(more));
    shop.disks.settle(world);
    int replicas = world.running(WEB).size();
    world.scale(WEB, 0);
    assertThat(shop.deploy(web(more)).changes()).isEmpty();
    assertThat(shop.deploy(web(more).replace("web:1", "web:2")).stopped()).contains(List.of(WEB));
    passes();
    assertThat(world.running(WEB)).isEmpty();
    type(START);
    world.pass(40);
    assertThat(images(WEB)).hasSize(replicas).containsOnly("web:2");

    world.scale(WEB, 0);
    world.pass(10);
    type(START);
    assertThat(world.running(WEB)).hasSize(replicas);
  }

  @ParameterizedTest
  @ValueSource(strings = {"docker", "console", "start", "plan"})
  void the_migration_waits_until_a_scale_to_0_ends(String by) {
    shop.rollOut(APP);
    world.scale(WEB, 0);
    assertThat(shop.deploy(NEXT).stopped()).contains(List.of(MIGRATE, WEB));
    passes();
    assertThat(world.running(MIGRATE)).isEmpty();
    shop.attended = true;
    switch (by) {
      case "docker" -> world.scale(WEB, 1);
      case "console" ->
          world.submit(
              new ServiceAdjustment(
                      Optional.of(1L), Optional.empty(), false, Optional.empty(), false)
                  .command(WEB));
      case "start" -> type(START, WEB);
      default -> shop.deploy(NEXT);
    }
    world.pass(15);
    assertThat(images(MIGRATE)).containsExactly("web:2");
    assertThat(world.running(WEB)).isEmpty();
    shop.end(MIGRATE, TaskState.COMPLETE);
    world.pass(30);
    assertThat(images(WEB)).containsExactly("web:2");
    assertThat(images("shop_worker")).containsExactly("web:2");
  }

  @Test
  void the_migration_waits_for_the_last_scale() {
    shop.rollOut(APP);
    world.scale(WEB, 0);
    world.scale("shop_worker", 0);
    shop.deploy(NEXT);
    world.scale(WEB, 1);
    world.pass(30);
    assertThat(world.running(MIGRATE)).isEmpty();
    world.scale("shop_worker", 1);
    world.pass(15);
    assertThat(images(MIGRATE)).containsExactly("web:2");
  }

  @Test
  void a_scale_to_0_outlasts_a_confirmed_deploy_that_leaves_the_service_out() {
    shop.rollOut(APP);
    world.scale("shop_admin", 0);
    shop.attended = true;
    shop.rollOut(NEXT.replace("image: admin", "image: admin, profiles: [tools]"));
    shop.attended = false;
    assertThat(shop.deploy(NEXT).stopped()).contains(List.of("shop_admin"));
  }

  @Test
  void other_replicas_in_the_file_end_no_scale_to_0() {
    shop.rollOut(web(""));
    world.scale(WEB, 0);
    shop.deploy(web("deploy: {replicas: 2}"));
    passes();
    assertThat(world.running(WEB)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"'{\"Revision\":2}', 1", "'{\"Revision\":1}', 0", "{}, 0", "'{\"From\":2}', 0"})
  void only_a_rollback_of_the_drift_ends_a_scale_to_0(String request, int replicas) {
    shop.rollOut(web(""));
    shop.rollOut(web("init: true"));
    world.scale(WEB, 0);
    shop.rollBack(request);
    passes();
    assertThat(world.running(WEB)).hasSize(replicas);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          init: true                    | 0
          healthcheck: {disable: true}  | 0
          restart: always               | 1
          ports: [{target: 80, mode: host}]             | 1
          expose: [80]                  | 1
          healthcheck: {test: 'true'}   | 1
          deploy: {replicas: 1}         | 1
          """)
  void only_what_is_no_server_is_done_at_status_0(String more, int restarts) {
    shop.rollOut(web(more));
    shop.crash(WEB);
    world.pass(60);
    shop.end(WEB, TaskState.COMPLETE);
    world.pass(60);
    assertThat(shop.deploy(web(more)).changes()).isEmpty();
    shop.converge();
    assertThat(world.running(WEB)).hasSize(restarts);
  }

  @Test
  void a_database_is_a_server() {
    shop.rollOut("services: {db: {image: postgres}}");
    shop.end("shop_db", TaskState.COMPLETE);
    world.pass(60);
    assertThat(world.running("shop_db")).hasSize(1);
  }

  @Test
  void a_service_that_was_always_restarted_stays_so() {
    shop.rollOut(web("restart: always"));
    assertThat(shop.plan(web("")).changes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"'', CONVERGED", "'ports: [{target: 80, mode: host}]', FAILED"})
  void a_worker_may_end_with_0_but_no_server(String more, Rollout verdict) {
    String file = web("restart: always, " + more);
    shop.rollOut(file);
    shop.deploy(file.replace("web:1", "web:2"));
    endsAgainAndAgain();
    assertThat(shop.status().verdictOrState()).as("%s", shop.status()).isEqualTo(verdict);
    world.pass(10);
    assertThat(world.running(WEB)).hasSize(1);
  }

  @Test
  void the_advice_for_a_worker_works() {
    shop.deploy(web("deploy: {replicas: 1}"));
    endsAgainAndAgain();
    assertThat(shop.status().verdictOrState()).isEqualTo(Rollout.FAILED);
    shop.deploy(web("deploy: {replicas: 1}, restart: always"));
    endsAgainAndAgain();
    assertThat(shop.history().getFirst()).isEqualTo("2 deploy converged");
  }

  private void endsAgainAndAgain() {
    for (int round = 0; round < 4; round++) {
      world.pass(1);
      shop.end(WEB, TaskState.COMPLETE);
    }
    world.pass(2);
  }

  @ParameterizedTest
  @CsvSource({"'', 1", "'restart_policy: {max_attempts: 1}', 2"})
  void a_scheduled_run_is_tried_once_unless_the_file_asks_for_more(String more, int tries) {
    shop.rollOut(
        web("deploy: {mode: replicated-job, labels: {dev.waggle.cron: '@hourly'}, " + more + "}"));
    while (world.running(WEB).isEmpty()) {
      world.pass(60);
    }
    for (int i = 0; i < tries; i++) {
      shop.crash(WEB);
    }
    world.pass(60);
    assertThat(world.tasks(WEB)).hasSize(tries);
    assertThat(shop.status().toString()).contains("its last run failed");
  }
}
