package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.stack.RolloutScope;
import dev.waggle.manager.core.rules.diagnosis.Diagnosis;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a deploy waits for and fails by, while something else is wrong. */
class RolloutScopeTest {
  private static final String FILE =
      """
      services:
        pg:
          image: pg:1
          volumes: ['pg:/data']
          deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}
        cache:
          image: cache:1
          deploy: {placement: {constraints: [node.hostname==n3]}}
        web: {image: 'web:1', depends_on: [pg], secrets: [key]}
        worker: {image: 'worker:1'}
      secrets:
        key: {file: key.txt}
      volumes:
        pg: {name: '{{.Service.Name}}-{{.Task.Slot}}'}
      """;
  private static final String NEW_WEB = FILE.replace("web:1", "web:2");
  private static final String NEW_CACHE = FILE.replace("cache:1", "cache:2");
  private static final String SLOW_ROLLBACK =
      FILE.replace(
          "'worker:1'}",
          "'worker:1', deploy: {replicas: 4, rollback_config: {delay: 40s},"
              + " update_config: {parallelism: 0, monitor: 60s, failure_action: rollback}}}");

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  @BeforeEach
  void deploy() {
    shop.deploy(FILE);
    shop.disks.settle(world);
    shop.converge();
  }

  private Rollout release(String file) {
    shop.deploy(file);
    return verdict();
  }

  private Rollout verdict() {
    world.pass(60);
    return shop.status().verdictOrState();
  }

  private Rollout awaitVerdict(int maxSeconds) {
    for (int second = 0; shop.status().verdictOrState() == Rollout.PROGRESSING; second++) {
      assertThat(second).isLessThan(maxSeconds);
      world.pass(1);
    }
    return shop.status().verdictOrState();
  }

  private void switchOff() {
    world.set("n3", NodeState.DOWN);
    world.pass(30);
  }

  private void crashLoop(String service) {
    for (int i = 0; i < 4; i++) {
      shop.crash(service);
    }
  }

  private List<String> warnings() {
    return shop.status().warnings().stream().map(Note::text).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_release_is_good_while_a_machine_is_away(boolean isDrained) {
    if (isDrained) {
      world.set("n3", Availability.DRAIN);
      world.pass(30);
    } else {
      switchOff();
    }

    assertThat(release(NEW_WEB)).isEqualTo(Rollout.CONVERGED);
    assertThat(shop.status().state()).isEqualTo(Rollout.PROGRESSING);
    assertThat(warnings()).hasSize(2).anyMatch(text -> text.startsWith("shop_pg 2/3: "));

    release(FILE.replace("web:1", "web:3"));
    assertThat(shop.rollBack().target()).contains(2L);
    assertThat(verdict()).isEqualTo(Rollout.CONVERGED);
  }

  @Test
  void a_changed_service_is_good_without_the_replica_that_it_lacked() {
    switchOff();

    shop.deploy(FILE.replace("pg:1", "pg:2").replace("cache:1", "cache:2"));
    awaitVerdict(60);

    assertThat(shop.history()).startsWith("2 deploy converged");
    assertThat(world.starts()).filteredOn("pg:2"::equals).hasSize(2);
    assertThat(warnings()).hasSize(2);
  }

  private String image(Task task) {
    return world.state().templateOf(task).containerOrEmpty().imageOrEmpty();
  }

  private void assertDeployAwaitsRollback() {
    assertThat(world.stored("shop_worker").isRollingBack()).isTrue();

    shop.deploy(SLOW_ROLLBACK.replace("web:1", "web:2"));

    assertThat(awaitVerdict(300)).isEqualTo(Rollout.CONVERGED);
    assertThat(world.running("shop_worker"))
        .hasSize(4)
        .extracting(this::image)
        .containsOnly("worker:1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_deploy_waits_for_a_rollback_that_is_under_way(boolean isAutomatic) {
    shop.deploy(SLOW_ROLLBACK);
    world.pass(120);
    shop.deploy(SLOW_ROLLBACK.replace("worker:1", "worker:2"));
    world.pass(20);
    if (isAutomatic) {
      world.end(world.running("shop_worker").subList(0, 1), TaskState.FAILED);
    } else {
      world.rollBack("shop_worker");
    }
    world.pass(5);

    assertDeployAwaitsRollback();
  }

  @Test
  void it_also_waits_if_the_bad_release_is_in_a_crash_loop() {
    shop.deploy(SLOW_ROLLBACK);
    world.pass(120);
    shop.setImage("shop_worker", "worker:2");
    world.pass(120);
    for (int round = 0; round < 4; round++) {
      world.end(world.running("shop_worker"), TaskState.FAILED);
      world.pass(round < 3 ? 8 : 15);
    }
    world.rollBack("shop_worker");
    world.pass(1);
    assertThat(new Diagnosis(world.state(), world.stored("shop_worker")).health().isProblem())
        .isTrue();

    assertDeployAwaitsRollback();
  }

  @Test
  void or_if_the_tasks_of_the_bad_release_are_still_starting() {
    shop.deploy(SLOW_ROLLBACK);
    world.pass(120);
    world.hang(task -> image(task).equals("worker:2"));
    shop.setImage("shop_worker", "worker:2");
    world.pass(10);
    world.rollBack("shop_worker");
    world.pass(1);

    assertDeployAwaitsRollback();
  }

  @Test
  void a_slow_restart_holds_up_no_deploy() {
    String slow =
        FILE.replace(
            "'worker:1'}", "'worker:1', deploy: {replicas: 4, update_config: {delay: 2m}}}");
    release(slow);
    world.force("shop_worker");
    world.pass(15);

    assertThat(release(slow.replace("web:1", "web:2"))).isEqualTo(Rollout.CONVERGED);
  }

  @Test
  void nor_does_it_beside_an_old_task_on_a_machine_that_is_off() {
    String slow =
        FILE.replace(
            "'worker:1'}", "'worker:1', deploy: {replicas: 4, update_config: {delay: 2m}}}");
    release(slow);
    switchOff();
    String file = slow.replace("worker:1", "worker:2");
    shop.deploy(file);
    assertThat(awaitVerdict(600)).isEqualTo(Rollout.CONVERGED);
    world.force("shop_worker");
    world.pass(15);

    assertThat(release(file.replace("web:1", "web:2"))).isEqualTo(Rollout.CONVERGED);
  }

  @Test
  void a_rollback_that_finds_no_node_only_warns() {
    String file =
        FILE.replace(
            "'worker:1'}",
            "'worker:1', deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}}");
    release(file);
    shop.setImage("shop_worker", "worker:2");
    world.pass(60);
    List.of("n1", "n2").forEach(node -> world.set(node, Availability.PAUSE));
    world.rollBack("shop_worker");
    world.pass(30);
    assertThat(world.running("shop_worker")).extracting(this::image).contains("worker:2");

    assertThat(release(file.replace("web:1", "web:2"))).isEqualTo(Rollout.CONVERGED);
    assertThat(warnings()).anyMatch(text -> text.startsWith("shop_worker "));
  }

  private void releaseThatRunsNowhere() {
    switchOff();
    assertThat(release(NEW_CACHE)).isEqualTo(Rollout.CONVERGED);
    assertThat(world.starts()).doesNotContain("cache:2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_release_that_ran_nowhere_is_no_target_of_a_rollback(boolean isScaledByHand) {
    releaseThatRunsNowhere();
    if (isScaledByHand) {
      world.deploy(world.stored("shop_worker").spec().withReplicas(2));
      world.pass(30);
    }

    long failed = shop.deploy(shop.request(NEW_CACHE.replace("web:1", "web:2"))).revision();

    assertThat(shop.rollBack("{\"From\":" + failed + "}").target()).contains(1L);
  }

  @Test
  void nor_is_it_one_if_it_is_replaced_at_once() {
    switchOff();
    shop.deploy(NEW_CACHE);
    shop.deploy(NEW_CACHE.replace("web:1", "web:2"));

    assertThat(shop.rollBack().target()).contains(1L);
  }

  @Test
  void it_becomes_one_when_it_runs() {
    releaseThatRunsNowhere();
    world.set("n3", NodeState.READY);
    world.pass(60);

    shop.deploy(NEW_CACHE.replace("web:1", "web:2"));

    assertThat(shop.rollBack().target()).contains(2L);
  }

  @Test
  void it_excuses_no_later_deploy_if_it_crashes_when_its_machine_is_back() {
    releaseThatRunsNowhere();
    world.set("n3", NodeState.READY);
    crashLoop("shop_cache");

    shop.deploy(NEW_CACHE.replace("web:1", "web:2"));
    crashLoop("shop_cache");

    assertThat(shop.status().verdictOrState()).isEqualTo(Rollout.FAILED);
    assertThat(shop.rollBack().target()).contains(1L);
  }

  /** To skip it would undo the releases of web for as long as the machine is away. */
  @Test
  void a_release_that_ran_in_part_stays_a_target() {
    switchOff();
    release(NEW_CACHE.replace("web:1", "web:2"));

    shop.deploy(NEW_CACHE.replace("web:1", "web:3"));

    assertThat(shop.rollBack().target()).contains(2L);
  }

  @Test
  void the_last_new_replica_is_still_monitored() {
    switchOff();
    shop.deploy(FILE.replace("pg:1", "pg:2"));
    while (world.starts().stream().filter("pg:2"::equals).count() < 2) {
      world.pass(1);
    }

    world.pass(2);
    shop.crash("shop_pg");

    assertThat(verdict()).isEqualTo(Rollout.FAILED);
    assertThat(shop.history()).startsWith("2 deploy failed");
  }

  @Test
  void an_update_that_a_limit_defers_holds_up_no_deploy_and_is_named() {
    String limited =
        FILE.replace("{replicas: 3,", "{labels: {dev.waggle.max-unavailable: '1'}, replicas: 3,");
    release(limited);
    switchOff();

    assertThat(release(limited.replace("pg:1", "pg:2"))).isEqualTo(Rollout.CONVERGED);
    assertThat(warnings()).anyMatch(text -> text.startsWith("shop_pg 0/3: the update waits"));
    String next = limited.replace("pg:1", "pg:2").replace("web:1", "web:2");
    assertThat(release(next)).isEqualTo(Rollout.CONVERGED);

    world.hang(task -> image(task).startsWith("pg:"));
    world.end(world.running("shop_pg").subList(0, 1), TaskState.FAILED);
    world.pass(10);
    assertThat(release(next.replace("worker:1", "worker:2"))).isEqualTo(Rollout.CONVERGED);
  }

  @Test
  void a_replica_that_goes_missing_during_a_deploy_is_awaited_until_the_deploy_is_repeated() {
    String file = FILE.replace("pg:1", "pg:2");
    shop.deploy(file);
    switchOff();

    assertThat(verdict()).isEqualTo(Rollout.PROGRESSING);
    assertThat(release(file)).isEqualTo(Rollout.CONVERGED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "worker: {image: 'worker:1', deploy: {placement: {constraints: [node.hostname==n3]}}}",
        "worker: {image: 'worker:1', deploy: {replicas: 9, placement: {max_replicas_per_node: 1}}}",
        "worker: {image: 'worker:1'}\n  new: {image: new, deploy: {placement: {constraints: [node.hostname==n3]}}}"
      })
  void a_release_that_itself_needs_the_machine_is_awaited_also_when_repeated(String worker) {
    switchOff();
    String file = FILE.replace("worker: {image: 'worker:1'}", worker);

    assertThat(release(file)).isEqualTo(Rollout.PROGRESSING);
    assertThat(release(file)).isEqualTo(Rollout.PROGRESSING);
  }

  @Test
  void a_service_that_crashes_already_only_warns() {
    crashLoop("shop_worker");
    world.submit(StackSwitch.RESTART.command("shop", new ServiceNames(List.of("shop_worker"))));
    shop.crash("shop_worker");
    world.hang(task -> task.serviceId().equals(Optional.of(world.stored("shop_worker").id())));

    assertThat(release(NEW_WEB)).isEqualTo(Rollout.CONVERGED);
    assertThat(warnings()).singleElement().asString().startsWith("shop_worker 0/1: ");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_crashing_dependency_holds_up_no_fix_unless_the_same_release_has_broken_it(boolean isNew) {
    String file = FILE.replace("depends_on: [pg]", "depends_on: [worker]");
    release(file);
    String fix = file.replace("web:1", "web:2");
    if (isNew) {
      shop.deploy(fix.replace("worker:1", "worker:2"));
      world.hang(task -> image(task).equals("worker:2"));
      for (int i = 0; i < 4; i++) {
        world.pass(7);
        world.end(
            world.tasks("shop_worker").stream()
                .filter(task -> DesiredState.isWanted(task) && !task.state().isTerminal())
                .toList(),
            TaskState.FAILED);
      }
      assertThat(verdict()).isEqualTo(Rollout.FAILED);
      assertThat(world.starts()).doesNotContain("web:2");
      return;
    }
    crashLoop("shop_worker");
    world.hang(task -> image(task).equals("worker:1"));
    assertThat(release(fix)).isEqualTo(Rollout.CONVERGED);
    assertThat(world.running("shop_web")).extracting(this::image).containsOnly("web:2");
    assertThat(warnings()).singleElement().asString().startsWith("shop_worker 0/1: ");
  }

  @Test
  void a_failed_deploy_fails_again_when_it_is_repeated_or_another_service_changes() {
    shop.deploy(NEW_WEB);
    crashLoop("shop_web");
    assertThat(shop.status().verdictOrState()).isEqualTo(Rollout.FAILED);

    for (String file : List.of(NEW_WEB, NEW_WEB.replace("worker:1", "worker:2"))) {
      shop.deploy(file);
      crashLoop("shop_web");
      assertThat(shop.status().verdictOrState()).isEqualTo(Rollout.FAILED);
    }
  }

  @Test
  void a_deploy_answers_for_a_service_that_it_starts_also_when_repeated() {
    world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of("shop_worker"))));
    world.pass(5);

    for (int tries = 0; tries < 2; tries++) {
      shop.deploy(FILE);
      crashLoop("shop_worker");
      assertThat(shop.status().verdictOrState()).isEqualTo(Rollout.FAILED);
    }
  }

  @Test
  void a_new_secret_changes_its_users() {
    shop.files.put("key.txt", "second-key");

    shop.deploy(FILE);

    assertThat(List.of("shop_web", "shop_worker"))
        .filteredOn(RolloutScope.of(shop.stack())::isChanged)
        .containsExactly("shop_web");
  }

  @Test
  void a_change_by_hand_stays_a_target_while_another_service_crashes() {
    shop.setImage("shop_web", "web:hotfix");
    world.pass(60);
    crashLoop("shop_worker");

    release(NEW_WEB);
    shop.rollBack();

    assertThat(shop.image("shop_web")).isEqualTo("web:hotfix");
  }

  @Test
  void a_deployed_service_satisfies_a_dependency_that_is_left_out() {
    String only = NEW_WEB.replace("image: pg:1", "image: pg:2\n    profiles: ['--only']");
    switchOff();

    assertThat(Shop.lines(shop.deploy(only).changes())).containsExactly("update shop_web Image");
    world.pass(3);

    assertThat(world.starts()).as("it waits for no later write").contains("web:2");
    assertThat(verdict()).isEqualTo(Rollout.CONVERGED);
    assertThat(warnings()).anyMatch(text -> text.startsWith("shop_pg 2/3"));
    assertThatThrownBy(() -> shop.submit(shop.command("copy", shop.request(only))))
        .hasMessageContaining("it depends on copy_pg, which is not deployed: add it to --only");
  }

  @Test
  void a_start_waits_for_no_service_in_trouble_unless_that_is_named() {
    world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of("shop_web"))));
    crashLoop("shop_worker");

    assertThat(awaited()).isEqualTo("shop_cache shop_pg shop_web");
    assertThat(awaited("shop_worker")).isEqualTo("shop_worker");
  }

  private String awaited(String... named) {
    return StackSwitch.START
        .command("shop", new ServiceNames(List.of(named)))
        .decide(new Draft(world.state()), world.now())
        .orThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"migrate", "seed"})
  void a_job_runs_for_a_fix_once_its_crashing_dependency_has_failed_again(String last) {
    String file =
        FILE.replace("depends_on: [pg]", "depends_on: [" + last + "]")
            .replace(
                "  worker:",
                """
                  migrate: {image: 'job:1', depends_on: [worker], deploy: {mode: replicated-job}}
                  seed: {image: 'job:1', depends_on: [migrate], deploy: {mode: replicated-job}}
                  worker:\
                """);
    shop.deploy(file);
    world.pass(10);
    world.end(world.running("shop_migrate"), TaskState.COMPLETE);
    world.pass(5);
    world.end(world.running("shop_seed"), TaskState.COMPLETE);
    assertThat(verdict()).isEqualTo(Rollout.CONVERGED);
    crashLoop("shop_worker");
    world.hang(task -> image(task).equals("worker:1"));
    assertThat(release(file.replace("web:1", "web:2"))).isEqualTo(Rollout.PROGRESSING);
    assertThat(world.running("shop_migrate")).as("the release may mend the worker").isEmpty();

    world.end(
        world.tasks("shop_worker").stream()
            .filter(task -> DesiredState.isWanted(task) && !task.state().isTerminal())
            .toList(),
        TaskState.FAILED);
    world.pass(5);
    assertThat(world.running("shop_migrate")).hasSize(1);
    world.end(world.running("shop_migrate"), TaskState.COMPLETE);
    world.pass(5);
    world.end(world.running("shop_seed"), TaskState.COMPLETE);
    assertThat(verdict()).isEqualTo(Rollout.CONVERGED);
    assertThat(world.running("shop_web")).extracting(this::image).containsOnly("web:2");
  }
}
