package dev.waggle.manager.core.commands.stack;

import static dev.waggle.manager.core.commands.stack.Shop.FILE;
import static dev.waggle.manager.core.commands.stack.Shop.WITH_JOB;
import static dev.waggle.manager.core.commands.stack.Shop.lines;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StackStatusTest {
  private static final String ONE = "services: {web: {image: 'web:1', deploy: {%s}}}";

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  private StackStatus.Part part(String name) {
    return shop.status().services().stream()
        .filter(part -> part.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private void hasFailed(String why) {
    assertThat(shop.status().state()).isEqualTo(Rollout.FAILED);
    assertThat(shop.status().services()).anySatisfy(part -> assertThat(part.text()).contains(why));
  }

  @Test
  void it_has_converged_when_its_tasks_have_stayed_up_also_under_a_new_leader() {
    shop.deploy(FILE);
    world.pass(3);
    assertThat(shop.status().services()).allMatch(part -> part.ready() == part.wanted());
    assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
    world.newLeader(Duration.ZERO);
    shop.converge();
    assertThat(world.dueMillis()).isEqualTo(Long.MAX_VALUE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_wait_names_the_node_and_what_it_does(boolean isUpdate) {
    if (isUpdate) {
      shop.rollOut(ONE.formatted("").replace("web:1", "web:0"));
    }
    world.hang(_ -> true);
    shop.deploy(ONE.formatted(""));
    world.pass(2);
    assertThat(part("shop_web").text()).matches("on n\\d: waiting for the node to take the task");

    report(
        status -> status.withState(TaskState.PREPARING).withMessage("pulling the image: 1 of 3"));
    assertThat(part("shop_web").text()).endsWith(": pulling the image: 1 of 3");

    report(status -> status.withState(TaskState.STARTING));
    assertThat(part("shop_web").text()).contains("any health check");
  }

  private void report(UnaryOperator<TaskStatus> change) {
    world.change(draft ->
        world.tasks("shop_web").stream()
            .filter(task -> !task.state().isTerminal())
            .forEach(task -> draft.put(task.withStatus(change.apply(task.status())))));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 5})
  void a_new_slot_fails_with_its_third_task_whatever_history_is_kept(long kept) {
    Cluster cluster = world.state().cluster().orElseThrow();
    world.change(draft ->
        draft.put(
            cluster.withSpec(
                EngineJson.api()
                    .fromJson(
                        "{\"Orchestration\":{\"TaskHistoryRetentionLimit\":" + kept + "}}",
                        ClusterSpec.class))));
    shop.deploy(ONE.formatted(""));
    shop.crash("shop_web");
    shop.crash("shop_web");
    assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
    shop.crash("shop_web");
    hasFailed("exit status 1");
    assertThat(shop.status().services().getFirst().failedTask()).isPresent();
    world.pass(8);
    hasFailed("keeps failing (3 times)");
  }

  @Test
  void an_update_that_went_back_by_itself_has_failed_though_all_tasks_run() {
    String file = ONE.formatted("update_config: {failure_action: rollback}");
    shop.rollOut(file);
    shop.deploy(file.replace("web:1", "web:2"));
    shop.crash("shop_web");
    world.pass(30);
    hasFailed("update rolled back");

    assertThat(shop.rollBack().changes()).isEmpty();
    shop.converge();
    assertThat(shop.history())
        .containsExactly("3 rollback converged", "2 deploy failed", "1 deploy converged");
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "start after a failed rollback", "restart", "scale"})
  void what_follows_an_automatic_rollback_blames_no_other_client(String then) {
    String file = ONE.formatted("update_config: {failure_action: rollback}");
    shop.rollOut(file);
    shop.deploy(file.replace("web:1", "web:2"));
    shop.crash("shop_web");
    if (then.endsWith("failed rollback")) {
      shop.crash("shop_web");
    }
    world.pass(30);
    if (then.equals("scale")) {
      world.scale("shop_web", 2);
    } else if (then.equals("restart")) {
      type(StackSwitch.RESTART);
    } else {
      type(StackSwitch.STOP);
      type(StackSwitch.START);
    }
    world.pass(30);

    assertThat(part("shop_web").state()).isEqualTo(Rollout.FAILED);
    assertThat(part("shop_web").text()).containsPattern("rolled back|went back to revision 1");
  }

  @Test
  void a_rollout_that_was_overtaken_does_not_hide_what_is_wrong_now() {
    shop.deploy(FILE);
    shop.setImage("shop_web", "web:other");
    world.pass(30);
    type(StackSwitch.STOP);

    assertThat(part("shop_web").text()).startsWith("stopped; another client");
  }

  private void type(StackSwitch verb) {
    world.submit(verb.command("shop", new ServiceNames(List.of())));
    world.pass(10);
  }

  @Test
  void the_same_file_tries_a_paused_update_again_and_keeps_the_previous_spec() {
    shop.rollOut(FILE);
    ServiceSpec good = world.stored("shop_web").spec();
    shop.deploy(FILE.replace("web:1", "web:2"));
    shop.crash("shop_web");
    world.pass(30);
    hasFailed("update paused");

    assertThat(lines(shop.deploy(FILE.replace("web:1", "web:2")).changes()))
        .containsExactly("retry shop_web");
    shop.converge();
    assertThat(world.stored("shop_web").previousSpec()).contains(good);
  }

  @Test
  void a_task_that_is_not_restarted_fails_at_once_and_the_same_file_tries_again() {
    String file = ONE.formatted("restart_policy: {condition: none}");
    shop.deploy(file);
    shop.crash("shop_web");
    hasFailed("exit status");

    shop.deploy(file);
    world.pass(2);
    world.end(world.running("shop_web"), TaskState.COMPLETE);
    shop.converge();
  }

  @Test
  void a_failed_job_fails_the_stack_and_runs_again_with_the_same_file() {
    String file =
        WITH_JOB.replace("replicated-job", "replicated-job, restart_policy: {condition: none}");
    shop.deploy(file);
    shop.crash("shop_migrate");
    hasFailed("waits for shop_migrate");

    assertThat(lines(shop.plan(file).changes()))
        .containsExactly("run shop_migrate", "retry shop_web");
    shop.rollOut(file);
  }

  @Test
  void a_task_without_a_node_says_why_and_is_no_failure() {
    shop.deploy(ONE.formatted("placement: {constraints: [node.labels.disk==ssd]}"));
    world.pass(60);
    assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
    assertThat(shop.status().services().getFirst().text()).startsWith("no suitable node");
  }

  @Test
  void nothing_waits_for_a_drained_node_or_for_a_schedule() {
    world.set("n3", Availability.DRAIN);
    shop.rollOut(
        "services: {a: {image: a, deploy: {mode: global}}, b: {image: b, deploy: {mode: replicated-job, labels: {dev.waggle.cron: '0 3 1 2 *'}}}}");
    assertThat(shop.status().services())
        .extracting(StackStatus.Part::wanted)
        .containsExactly(2L, 0L);
  }

  @Test
  void a_rollout_that_another_client_overtakes_does_not_converge() {
    shop.deploy(FILE);
    shop.setImage("shop_web", "web:other");
    world.pass(30);
    hasFailed("another client changed it before the rollout ended");
    assertThat(part("shop_web").reasons()).containsExactly(Reason.OVERTAKEN);
  }

  @Test
  void drift_is_shown_to_viewers_and_to_who_causes_it() {
    shop.rollOut(FILE);
    world.scale("shop_web", 3);
    world.submit(ServiceCommands.remove("shop_db"));

    assertThat(lines(shop.status().drift()))
        .containsExactly("remove shop_db", "update shop_web Replicas");
    assertThat(Drift.warning(world.state(), world.stored("shop_web")))
        .singleElement()
        .asString()
        .contains("differs from revision 1 of its stack in Replicas");
  }

  @Test
  void a_server_that_exits_with_0_fails_each_time() {
    String file = ONE.formatted("restart_policy: {condition: on-failure}");
    shop.rollOut(file);
    for (int i = 0; i < 2; i++) {
      shop.deploy(file.replace("web:1", "web:2"));
      world.pass(3);
      world.end(world.running("shop_web"), TaskState.COMPLETE);
      world.pass(10);
      hasFailed("it exited with 0");
      assertThat(part("shop_web").has(Reason.EXITED)).isFalse();
    }
  }

  @Test
  void a_global_service_that_a_deploy_takes_off_all_nodes_has_failed() {
    shop.rollOut(ONE.formatted("mode: global"));
    shop.deploy(ONE.formatted("mode: global, placement: {constraints: [node.role==manger]}"));
    world.pass(10);
    hasFailed("no node suits it");
  }

  @Test
  void tries_of_a_bad_release_cost_one_replica_in_all() {
    String file = ONE.formatted("replicas: 3, update_config: {delay: 1m}");
    shop.rollOut(file);
    for (int i = 0; i < 3; i++) {
      shop.deploy(file.replace("web:1", "web:2"));
      shop.crash("shop_web");
      hasFailed("update paused");
    }
    assertThat(world.running("shop_web")).hasSize(2);
  }

  @Test
  void a_crash_loop_that_is_up_at_the_next_deploy_converges_neither_revision() {
    shop.deploy(ONE.formatted(""));
    shop.crash("shop_web");
    world.pass(7);
    assertThat(world.running("shop_web")).hasSize(1);
    shop.deploy(ONE.formatted("labels: {a: b}"));
    world.pass(2);
    assertThat(shop.history()).containsExactly("2 deploy progressing", "1 deploy progressing");
  }

  @Test
  void a_slot_that_a_drain_has_emptied_for_good_is_filled_and_the_others_stay() {
    String file = ONE.formatted("replicas: 3, restart_policy: {condition: none}");
    shop.rollOut(file);
    world.set("n1", Availability.DRAIN);
    world.pass(3);
    hasFailed("allows no other");
    shop.rollOut(file);
    assertThat(world.starts()).hasSize(4);
  }

  @Test
  void a_dependency_that_went_back_lets_no_new_spec_go() {
    String file =
        "services: {api: {image: 'api:1', deploy: {update_config: {failure_action: rollback}}}, web: {image: 'web:1', depends_on: [api]}}";
    shop.rollOut(file);
    world.hang(_ -> true);
    shop.deploy(file.replace(":1", ":2"));
    world.pass(3);
    world.end(
        world.tasks("shop_api").stream().filter(DesiredState::isWanted).toList(), TaskState.FAILED);
    world.hang(_ -> false);
    world.pass(30);
    assertThat(world.starts()).doesNotContain("web:2");
    shop.rollOut(file.replace("web:1", "web:2"));
  }

  @Test
  void a_dependency_that_has_run_once_stays_ready() {
    String file =
        "services: {init: {image: init, restart: 'no'}, web: {image: 'web:1', depends_on: [init]}}";
    shop.rollOut(file);
    world.end(world.running("shop_init"), TaskState.COMPLETE);
    shop.rollOut(file.replace("web:1", "web:2"));
    assertThat(world.starts()).containsExactly("init:latest", "web:1", "web:2");
  }

  @Test
  void a_slot_that_may_not_restart_is_filled_when_its_node_is_down() {
    String file = ONE.formatted("replicas: 3, restart_policy: {condition: none}");
    shop.rollOut(file);
    world.set("n1", NodeState.DOWN);
    hasFailed("allows no other");
    shop.rollOut(file);
  }

  @Test
  void a_job_that_fails_too_slowly_for_its_window_still_fails() {
    shop.deploy(
        ONE.formatted("mode: replicated-job, restart_policy: {max_attempts: 3, window: 1s}"));
    for (int i = 0; i < 4; i++) {
      assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
      world.pass(10);
      shop.crash("shop_web");
    }
    hasFailed("exit status");
  }

  @Test
  void a_global_service_waits_for_its_only_node() {
    world.set("n1", NodeState.DOWN);
    shop.deploy(ONE.formatted("mode: global, placement: {constraints: [node.hostname==n1]}"));
    world.pass(10);
    assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
    world.set("n1", NodeState.READY);
    shop.converge();
  }

  @Test
  void a_service_that_keeps_failing_has_not_converged_while_its_task_runs() {
    shop.rollOut(ONE.formatted(""));
    shop.crash("shop_web");
    shop.crash("shop_web");
    world.pass(8);
    assertThat(world.running("shop_web")).hasSize(1);
    assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
    shop.crash("shop_web");
    hasFailed("keeps failing (3 times): exit status 1");
    world.pass(8);
    assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
    assertThat(shop.deploy(ONE.formatted("")).changes()).isEmpty();
    assertThat(shop.status().services().getFirst().text()).endsWith("; it runs again");
    assertThat(part("shop_web").reasons()).containsExactly(Reason.RUNS_AGAIN, Reason.EXCUSED);
    world.pass(60);
    assertThat(shop.status().state()).isEqualTo(Rollout.CONVERGED);
  }

  @Test
  void a_rollout_watches_a_changed_service_that_failed_before_it_for_half_a_minute() {
    String file = "services: {web: {image: 'web:1'}, db: {image: 'db:1'}}";
    shop.rollOut(file);
    for (int i = 0; i < 3; i++) {
      world.pass(300);
      shop.crash("shop_web");
    }
    world.pass(8);
    shop.deploy(file.replace("'web:1'", "'web:1', deploy: {labels: {team: shop}}"));
    world.pass(20);
    assertThat(shop.history()).startsWith("2 deploy progressing");
    assertThat(shop.status().services()).noneMatch(part -> part.text().endsWith("; it runs again"));
    world.pass(15);
    assertThat(shop.history()).startsWith("2 deploy converged");
    assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
  }

  @Test
  void the_lines_that_opt_out_end_a_restart_loop_and_a_wait() {
    String file =
        """
        services:
          seed: {image: seed, scale: 1, %s}
          db: {image: db, deploy: {placement: {constraints: [node.labels.a==b]}}}
          web: {image: web, depends_on: {db: {%s}}}
        """;
    shop.deploy(file.formatted("", ""));
    for (int run = 0; run < 3; run++) {
      shop.world.pass(1);
      shop.end("shop_seed", TaskState.COMPLETE);
    }
    assertThat(shop.status().toString()).contains("it exited with 0", "waits for shop_db: 0 of ");
    assertThat(part("shop_seed").has(Reason.EXITED)).isTrue();
    assertThat(part("shop_web").reasons()).containsExactly(Reason.WAITING);
    assertThat(part("shop_web").awaited()).contains("shop_db");

    shop.world.pass(8);
    assertThat(shop.world.running("shop_seed")).hasSize(1);
    shop.deploy(
        file.formatted("restart: on-failure", "condition: service_started, required: false"));
    shop.end("shop_seed", TaskState.COMPLETE);
    shop.world.pass(40);
    assertThat(shop.status().services())
        .filteredOn(part -> !part.name().equals("shop_db"))
        .allMatch(part -> part.state() == Rollout.CONVERGED);
  }
}
