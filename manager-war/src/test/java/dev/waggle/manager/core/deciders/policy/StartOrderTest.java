package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.inShop;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartOrderTest {
  private static final ServiceSpec DB = inShop(spec(service("db").replicas(1).image("db")));

  private final PolicyWorld world = new PolicyWorld().withEmptyDisks();

  private static ServiceSpec app(int release) {
    return app(service("app"), release);
  }

  private static ServiceSpec app(ServiceFixture app, int release) {
    return inShop(spec(app.replicas(1).image("app:" + release), "depends-on=db, migrate"));
  }

  private static ServiceSpec migrate(int release) {
    return inShop(
        spec(
            service("migrate").job(1, 1).restart("none").image("migrate:" + release),
            "depends-on=db"));
  }

  private void migration(TaskState end) {
    world.pass(15);
    world.end(world.running("shop_migrate"), end);
    world.pass(15);
  }

  private void firstRelease() {
    world.deploy(app(1), migrate(1), DB);
    migration(TaskState.COMPLETE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"012", "021", "102", "120", "201", "210"})
  void every_order_of_a_deploy_starts_the_same_way(String order) {
    for (int release = 1; release <= 2; release++) {
      for (char call : order.toCharArray()) {
        world.deploy(List.of(DB, migrate(release), app(release)).get(call - '0'));
        world.pass(8);
      }
      assertThat(world.starts()).doesNotContain("app:" + release);
      migration(TaskState.COMPLETE);
    }

    assertThat(world.starts()).containsExactly("db", "migrate:1", "app:1", "migrate:2", "app:2");
    assertThat(world.status("shop_app")).isEqualTo("completed: update completed");
  }

  @Test
  void a_task_says_what_it_waits_for_and_a_missing_service_is_a_warning_after_a_minute() {
    world.hang(_ -> true);
    world.deploy(app(1));
    assertThat(world.waits("shop_app")).containsExactly("waits for shop_db: no service shop_db");
    assertThat(world.warnings()).isEmpty();

    world.deploy(DB);
    world.pass(61);
    assertThat(world.waits("shop_app")).containsExactly("waits for shop_db: 0 of 1 tasks run");
    assertThat(world.warnings())
        .singleElement()
        .asString()
        .contains("shop_migrate, which does not exist");
  }

  @Test
  void a_wait_names_the_node_that_is_down_also_behind_a_job() {
    ServiceSpec db = inShop(spec(mounting(service("db").replicas(1), "data"), "volumes=pinned"));
    ServiceSpec app2 =
        inShop(spec(service("app").replicas(1).image("app:2"), "depends-on=migrate"));
    world.deploy(db, migrate(1));
    migration(TaskState.COMPLETE);
    String node = world.nodesOf("shop_db").getFirst();
    world.set(node, NodeState.DOWN);
    world.deploy(db, migrate(2), app2);
    world.pass(30);

    assertThat(world.waits("shop_app"))
        .containsExactly(
            "waits for shop_migrate: its run is not complete, and needs shop_db, whose node %s is Down"
                .formatted(node));
    assertThat(new Dependencies(world.state(), _ -> true, 0).of("shop_db").orElseThrow().why())
        .isEqualTo("0 of 1 tasks run, and its node %s is Down".formatted(node));
  }

  @Test
  void a_spec_that_was_never_let_go_never_starts() {
    world.deploy(app(1), app(2), migrate(2), DB);
    migration(TaskState.COMPLETE);
    assertThat(world.starts()).containsExactly("db", "migrate:2", "app:2");
  }

  @Test
  void without_the_label_nothing_waits() {
    world.deploy(app(1), inShop(spec(service("app").replicas(1).image("app:2"))));
    world.pass(10);
    assertThat(world.starts()).containsExactly("app:2");
  }

  @Test
  void while_an_update_is_held_restarts_and_new_slots_get_the_old_spec() {
    firstRelease();
    world.deploy(app(2), migrate(2), DB);
    world.end(world.running("shop_app"), TaskState.FAILED);
    world.scale("shop_app", 2);
    world.pass(30);

    assertThat(world.starts()).endsWith("app:1").doesNotContain("app:2");
    assertThat(world.running("shop_app")).hasSize(2);
    assertThat(world.status("shop_app"))
        .isEqualTo("updating: waits for shop_migrate: its run is not complete");
  }

  @Test
  void the_new_slots_of_a_held_update_get_no_second_writer_of_the_old_spec() {
    ServiceFixture server = mounting(service("app").replicas(1).image("server"), "data");
    world.deploy(inShop(spec(server, "volumes=pinned", "depends-on=db, migrate")), migrate(1), DB);
    migration(TaskState.COMPLETE);

    ServiceFixture proxy = service("app").replicas(3).image("proxy");
    world.deploy(migrate(2), inShop(spec(proxy, "depends-on=db, migrate")));
    world.pass(30);
    assertThat(world.running("shop_app")).hasSize(1);

    migration(TaskState.COMPLETE);
    world.pass(60);
    assertThat(world.starts()).containsOnlyOnce("server").endsWith("proxy", "proxy", "proxy");
    assertThat(world.nodesOf("shop_app")).hasSize(3).doesNotHaveDuplicates();
  }

  @Test
  void a_failed_job_pauses_all_that_wait_until_it_completes_after_all() {
    firstRelease();
    List<Task> serving = world.running("shop_app");
    world.deploy(DB, migrate(2), app(2));
    migration(TaskState.FAILED);

    assertThat(world.status("shop_migrate"))
        .startsWith("paused: the run failed")
        .endsWith("non-zero exit (1)");
    assertThat(world.status("shop_app"))
        .startsWith("paused: waits for shop_migrate: the run failed");
    assertThat(world.running("shop_app")).isEqualTo(serving);

    world.force("shop_migrate");
    migration(TaskState.COMPLETE);
    assertThat(world.starts()).endsWith("app:2");
  }

  @Test
  void the_failure_of_the_last_deploy_pauses_no_new_one_and_no_rollback_leads_to_it() {
    firstRelease();
    world.deploy(DB, migrate(2), app(2));
    migration(TaskState.FAILED);
    world.deploy(app(3));
    assertThat(world.status("shop_app")).startsWith("updating");
    world.deploy(DB, migrate(3));
    migration(TaskState.COMPLETE);

    world.scale("shop_db", 0);
    world.rollBack("shop_app");
    world.pass(5);
    assertThat(world.starts()).endsWith("app:3", "app:1").doesNotContain("app:2");
  }

  @Test
  void a_held_update_goes_back_if_its_failure_action_says_so() {
    firstRelease();
    List<Task> serving = world.running("shop_app");
    world.deploy(
        DB,
        migrate(2),
        app(
            service("app").updating(config -> config.withFailureAction(Optional.of("rollback"))),
            2));
    migration(TaskState.FAILED);

    assertThat(world.status("shop_app")).startsWith("rollback_completed").contains("shop_migrate");
    assertThat(world.running("shop_app")).isEqualTo(serving);
  }

  @Test
  void a_held_update_that_cannot_go_back_says_why() {
    String ingress = "{\"Name\":\"ingress\",\"Driver\":\"overlay\",\"Ingress\":true}";
    world.submit(NetworkCommands.create(EngineJson.api().fromJson(ingress, NetworkSpec.class)));
    world.deploy(onPort80(app(1), "host"), migrate(1), DB);
    migration(TaskState.COMPLETE);
    ServiceFixture app =
        service("app").updating(config -> config.withFailureAction(Optional.of("rollback")));
    world.deploy(DB, migrate(2), app(app, 2), onPort80(spec(service("other")), "ingress"));
    migration(TaskState.FAILED);

    assertThat(world.status("shop_app"))
        .startsWith("paused: waits for shop_migrate")
        .contains("it cannot be rolled back: port '80' is already in use by service 'other'");
    world.submit(ServiceCommands.remove("other"));
    assertThat(world.status("shop_app")).startsWith("rollback_");
  }

  private static ServiceSpec onPort80(ServiceSpec spec, String mode) {
    String json =
        "{\"Ports\":[{\"TargetPort\":80,\"PublishedPort\":80,\"PublishMode\":\"%s\"}]}"
            .formatted(mode);
    return spec.withEndpointSpec(Optional.of(EngineJson.api().fromJson(json, EndpointSpec.class)));
  }

  @Test
  void a_later_task_waits_a_minute_for_a_service_and_nothing_is_stopped() {
    firstRelease();
    world.hang(task -> task.serviceId().orElseThrow().equals(world.stored("shop_db").id()));
    world.end(world.running("shop_db"), TaskState.FAILED);
    world.force("shop_migrate");
    world.scale("shop_app", 2);
    world.pass(59);
    assertThat(world.running("shop_app")).hasSize(1);
    assertThat(world.waits("shop_app")).containsExactly("waits for shop_db: 0 of 1 tasks run");
    world.pass(2);
    assertThat(world.running("shop_app")).hasSize(2);
  }

  @Test
  void a_circle_is_refused_with_its_names() {
    world.deploy(spec(service("a"), "depends-on=b"), spec(service("b"), "depends-on=C"));
    assertThatThrownBy(() -> world.deploy(spec(service("c"), "depends-on=a")))
        .hasMessageContaining("c -> a -> b -> c");
  }

  @Test
  void a_plan_lets_dependencies_go_on_and_names_one_that_never_will() {
    firstRelease();
    world.deploy(migrate(2), DB);
    assertThat(world.forecast().plan(world.write(app(2))).summary())
        .contains("1 task is replaced.");

    migration(TaskState.FAILED);
    assertThat(world.forecast().plan(world.write(app(2))).warnings())
        .singleElement()
        .asString()
        .startsWith(
            "The update of shop_app would not begin: it waits for shop_migrate: the run failed");
  }

  @Test
  void a_plan_does_not_take_a_held_task_for_a_lack_of_room() {
    var both = List.of(world.write(migrate(1)), world.write(DB));
    Command<Boolean> deploy =
        (draft, context) ->
            both.get(0)
                .decide(draft, context)
                .then(_ -> both.get(1).decide(draft, context))
                .then(_ -> Verdict.accepted(true));

    assertThat(world.forecast().plan(deploy).warnings()).isEmpty();
  }

  @Test
  void a_second_rollback_does_not_lead_to_the_held_spec() {
    firstRelease();
    world.deploy(DB, migrate(2), app(2));
    migration(TaskState.FAILED);
    world.rollBack("shop_app");
    assertThatThrownBy(() -> world.rollBack("shop_app")).hasMessageContaining("no previous spec");
  }

  @Test
  void a_service_that_was_stopped_for_its_migration_can_go_back() {
    firstRelease();
    world.scale("shop_app", 0);
    world.pass(2);
    world.deploy(DB, migrate(2), app(2).withReplicas(3));
    migration(TaskState.FAILED);
    assertThat(world.running("shop_app")).isEmpty();
    world.rollBack("shop_app");
    world.scale("shop_app", 1);
    world.pass(10);
    assertThat(world.starts()).endsWith("migrate:2", "app:1");
  }

  @Test
  void writes_to_its_stack_hold_a_spec_for_five_minutes_at_most() {
    firstRelease();
    world.deploy(app(2));
    for (int write = 0; write < 65; write++) {
      world.deploy(inShop(spec(service("other").replicas(0))));
      world.pass(5);
    }
    assertThat(world.starts()).endsWith("app:2");
  }

  @Test
  void a_long_wait_and_a_port_that_changes_meanwhile_are_warnings() {
    firstRelease();
    world.scale("shop_db", 0);
    world.deploy(app(service("app").port("host", 80), 2));
    world.pass(601);
    assertThat(world.warnings().toString())
        .contains(
            "it waits for shop_db: 0 of 0 tasks run", "ports or networks have changed already");
  }

  @Test
  void a_secret_of_the_spec_that_serves_cannot_be_removed() {
    world.submit(
        SecretCommands.create(
            EngineJson.api().fromJson("{\"Name\":\"key\",\"Data\":\"eA==\"}", SecretSpec.class)));
    SecretReference key =
        EngineJson.api()
            .fromJson(
                "{\"SecretName\":\"key\",\"SecretID\":\"%s\",\"File\":{\"Name\":\"key\"}}"
                    .formatted(world.state().secretNamed("key").orElseThrow().key()),
                SecretReference.class);
    world.deploy(
        inShop(
            spec(
                service("app")
                    .task(task ->
                        task.withContainerSpec(
                            task.containerOrEmpty().withSecrets(Optional.of(List.of(key))))))),
        app(2));
    assertThatThrownBy(() -> world.submit(SecretCommands.remove("key")))
        .hasMessageContaining("in use");
  }

  @Test
  void a_scheduled_run_in_the_middle_of_a_deploy_waits_for_the_migration() {
    firstRelease();
    world.pass(25);
    world.deploy(
        inShop(
            spec(
                service("report").job(1, 1).image("report"),
                "cron=* * * * *",
                "depends-on=migrate")));
    world.pass(8);
    world.deploy(migrate(2), DB);
    migration(TaskState.COMPLETE);
    assertThat(world.starts()).endsWith("migrate:2", "report");
  }
}
