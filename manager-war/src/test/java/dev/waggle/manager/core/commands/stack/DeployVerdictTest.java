package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackStatus.Part;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.Use;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command is red exactly if it has made things worse, or its release does not run. */
class DeployVerdictTest {
  private static final String WEB = "web: {image: 'web:1'}";
  private static final String NEW_WEB = "web: {image: 'web:2'}";
  private static final String WORKER = "worker: {image: 'worker:1'}";
  private static final String TOO_BIG =
      "web: {image: 'web:2', deploy: {resources: {reservations: {memory: 9000G}}}}";
  private static final String ON_N3 = "placement: {constraints: [node.hostname==n3]}";
  private static final String REPLICATED =
      """
      services:
        pg:
          image: pg:1
          volumes: ['pg:/data']
          deploy:
            replicas: 3
            placement: {max_replicas_per_node: 1}
            labels: {dev.waggle.max-unavailable: '1'}
        db:
          image: db:1
          depends_on: [pg]
          deploy: {replicas: 3, update_config: {order: start-first}}
        migrate: {image: 'web:1', depends_on: [db]}
        web:
          image: web:1
          depends_on: {migrate: {condition: service_completed_successfully}}
          deploy: {replicas: 3, update_config: {order: start-first, failure_action: rollback}}
      volumes:
        pg: {name: '{{.Service.Name}}-{{.Task.Slot}}'}
      """;

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  private static String file(String... services) {
    return "services:\n  " + String.join("\n  ", services) + "\n";
  }

  private void begin(String file) {
    shop.deploy(file);
    shop.disks.settle(world);
    pass();
    shop.converge();
  }

  /** Two minutes, in which each job completes. */
  private void pass() {
    for (int i = 0; i < 24; i++) {
      world.pass(5);
      shop.stack().services().stream()
          .filter(service -> service.spec().isJob())
          .map(job -> world.running(job.name()))
          .filter(tasks -> !tasks.isEmpty())
          .forEach(tasks -> world.end(tasks, TaskState.COMPLETE));
    }
  }

  private Rollout release(String file) {
    shop.deploy(file);
    return verdict();
  }

  private Rollout verdict() {
    pass();
    return shop.status().verdictOrState();
  }

  private void assertGood(Rollout verdict) {
    assertThat(verdict).as("%s %s", shop.history(), shop.status()).isEqualTo(Rollout.CONVERGED);
  }

  private void assertNotGood(Rollout verdict) {
    assertThat(verdict).as("%s %s", shop.history(), shop.status()).isNotEqualTo(Rollout.CONVERGED);
  }

  private void switchOff() {
    world.set("n3", NodeState.DOWN);
    world.pass(30);
  }

  private void drain() {
    world.set("n3", Availability.DRAIN);
    world.pass(30);
  }

  private Rollout crashLoop(String service) {
    for (int i = 0; i < 4; i++) {
      shop.crash(service);
    }
    return shop.status().verdictOrState();
  }

  /** No new task of the service passes its health check. */
  private void hang(String service) {
    world.hang(
        task -> task.serviceId().equals(world.state().serviceNamed(service).map(one -> one.id())));
  }

  /** Returns the services that the command waits for, two minutes later. */
  private List<Part> type(StackSwitch verb, String... named) {
    var command = verb.command("shop", new ServiceNames(List.of(named)));
    List<String> chosen =
        List.of(command.decide(new Draft(world.state()), world.now()).orThrow().split(" "));
    world.submit(command);
    pass();
    return StackReport.currentProgress(shop.stack()).stream()
        .filter(part -> chosen.contains(part.name()))
        .toList();
  }

  private static boolean endsTheWait(Part part) {
    return part.state() == Rollout.CONVERGED || part.has(Reason.NODE_AWAY);
  }

  @Test
  void a_release_that_fits_no_node_stays_red_when_repeated_beside_a_drained_node() {
    begin(file(WEB));
    drain();
    assertNotGood(release(file(TOO_BIG)));
    assertThat(world.running("shop_web")).isEmpty();

    assertNotGood(release(file(TOO_BIG)));
  }

  @Test
  void a_release_that_fits_no_node_is_red_after_a_stop_beside_a_drained_node() {
    begin(file(WEB));
    drain();
    type(StackSwitch.STOP);

    assertNotGood(release(file(TOO_BIG)));
  }

  @Test
  void a_start_waits_for_a_service_that_fits_no_node_beside_a_drained_node() {
    begin(file(WEB));
    drain();
    release(file(TOO_BIG));
    type(StackSwitch.STOP);

    assertThat(type(StackSwitch.START)).noneMatch(DeployVerdictTest::endsTheWait);
  }

  @Test
  void a_deploy_answers_for_a_service_that_it_creates_again() {
    begin(file(WEB, WORKER));
    world.change(draft -> draft.remove(world.stored("shop_web")));
    world.pass(10);
    hang("shop_web");

    assertNotGood(release(file(WEB, WORKER)));
  }

  @Test
  void a_deploy_of_another_service_only_does_not_excuse_a_failed_release() {
    begin(file(WEB, WORKER));
    shop.deploy(file(NEW_WEB, WORKER));
    assertNotGood(crashLoop("shop_web"));
    hang("shop_web");
    String newWorker = "worker: {image: 'worker:2'}";
    assertGood(release(file("web: {image: 'web:2', profiles: ['--only']}", newWorker)));

    assertNotGood(release(file(NEW_WEB, newWorker)));
  }

  @Test
  void scaling_by_hand_does_not_excuse_a_release_that_has_never_run() {
    begin(file(WORKER));
    hang("shop_web");
    assertNotGood(release(file(WEB, WORKER)));
    world.scale("shop_worker", 2);
    world.pass(30);

    assertNotGood(release(file(WEB, WORKER)));
  }

  @Test
  void scaling_by_hand_does_not_excuse_an_update_that_has_never_run() {
    begin(file(WEB, WORKER));
    hang("shop_web");
    assertNotGood(release(file(NEW_WEB, WORKER)));
    world.scale("shop_worker", 2);
    world.pass(30);

    assertNotGood(release(file(NEW_WEB, WORKER)));
  }

  @Test
  void a_changed_job_that_has_not_run_is_no_success() {
    String job = "migrate: {image: 'migrate:1', deploy: {mode: replicated-job, " + ON_N3 + "}}";
    begin(file(job, WEB));
    switchOff();

    assertNotGood(release(file(job.replace("migrate:1", "migrate:2"), NEW_WEB)));
  }

  @Test
  void a_first_replica_that_needs_the_machine_is_awaited() {
    String cache = "cache: {image: cache, deploy: {replicas: 0, " + ON_N3 + "}}";
    begin(file(cache, WEB));
    switchOff();

    assertNotGood(release(file(cache.replace("replicas: 0", "replicas: 1"), WEB)));
  }

  @Test
  void a_deferred_update_that_has_failed_fails_its_deploy_when_that_is_repeated() {
    begin(REPLICATED);
    switchOff();
    String file = REPLICATED.replace("pg:1", "pg:2");
    assertGood(release(file));
    world.set("n3", NodeState.READY);
    shop.disks.settle(world);
    crashLoop("shop_pg");
    assertThat(world.status("shop_pg")).startsWith("paused");
    hang("shop_pg");

    assertNotGood(release(file));
  }

  @Test
  void a_started_service_fails_each_of_many_repeated_deploys() {
    String file = file(WEB, "worker: {image: 'worker:1', restart: 'no'}");
    begin(file);
    type(StackSwitch.STOP, "shop_worker");

    for (int tries = 0; tries <= Revisions.MAX_PER_STACK; tries++) {
      shop.deploy(file);
      shop.crash("shop_worker");
      assertNotGood(verdict());
    }
  }

  @Test
  void a_vain_fix_that_was_rolled_back_does_not_fail_later_releases_of_others() {
    begin(file(WEB, WORKER));
    crashLoop("shop_worker");
    hang("shop_worker");
    assertNotGood(release(file(WEB, "worker: {image: 'worker:2'}")));
    shop.rollBack();
    pass();

    assertGood(release(file(NEW_WEB, WORKER)));
  }

  @Test
  void an_autoscaled_service_is_good_without_the_replica_that_it_lacked() {
    String web =
        "web: {image: 'web:1', deploy: {placement: {max_replicas_per_node: 1}, resources: {limits: {cpus: '1'}}, labels: {dev.waggle.autoscale: 2-3, dev.waggle.autoscale.cpu: 70%}}}";
    begin(file(web));
    world.use(_ -> Use.of(1_000_000_000, 0));
    world.pass(300);
    assertThat(world.running("shop_web")).hasSize(3);
    switchOff();
    assertThat(world.waits("shop_web")).hasSize(1);

    assertGood(release(file(web.replace("web:1", "web:2"))));
  }

  @Test
  void a_revision_of_an_older_manager_ends_when_its_deploy_is_repeated() {
    String cache = "cache: {image: cache, deploy: {" + ON_N3 + "}}";
    begin(file(cache, WEB));
    switchOff();
    shop.deploy(file(cache, NEW_WEB));
    world.change(
        draft -> draft.put(shop.stack().newest().orElseThrow().withBaseline(Optional.empty())));
    assertNotGood(verdict());

    assertGood(release(file(cache, NEW_WEB)));
  }

  @Test
  void the_first_release_of_a_stack_of_docker_is_good_while_another_service_crashes() {
    shop.deploy(shop.request(file(WEB, WORKER)).withDialect(Optional.of(Dialect.DOCKER)));
    shop.converge();
    world.change(draft -> shop.stack().revisions().forEach(draft::remove));
    crashLoop("shop_worker");
    hang("shop_worker");

    assertGood(release(file(NEW_WEB, WORKER)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{replicas: 3, placement: {max_replicas_per_node: 1}}",
        "{replicas: 3, placement: {max_replicas_per_node: 1}, update_config: {delay: 10s, failure_action: rollback}}",
        "{replicas: 3, update_config: {order: start-first}}",
        "{mode: global}",
        "{mode: global, update_config: {order: start-first}}",
        "{mode: global, " + ON_N3 + "}",
        "{mode: global-job}",
        "{mode: replicated-job, labels: {dev.waggle.cron: '0 3 * * *'}}"
      })
  void a_release_and_its_rollback_are_good_while_a_machine_is_off(String deploy) {
    String file = file("web: {image: 'web:1', deploy: " + deploy + "}");
    begin(file);
    switchOff();

    shop.deploy(file.replace("web:1", "web:2"));
    world.newLeader(Duration.ZERO);
    assertGood(verdict());
    shop.rollBack();
    assertGood(verdict());
    assertThat(type(StackSwitch.RESTART)).allMatch(DeployVerdictTest::endsTheWait);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void every_verb_ends_in_the_replicated_layout(boolean isDrained) {
    begin(REPLICATED);
    if (isDrained) {
      drain();
    } else {
      switchOff();
    }

    assertGood(release(REPLICATED.replace("web:1", "web:2")));
    assertGood(release(REPLICATED.replace(":1", ":3")));
    assertGood(release(REPLICATED.replace(":1", ":3").replace("web:3", "web:4")));
    shop.rollBack("{\"Revision\":1}");
    assertGood(verdict());
    assertThat(type(StackSwitch.RESTART)).allMatch(DeployVerdictTest::endsTheWait);
    type(StackSwitch.STOP);
    assertThat(type(StackSwitch.START)).allMatch(DeployVerdictTest::endsTheWait);
    type(StackSwitch.STOP);
    assertGood(release(REPLICATED));
  }

  @Test
  void a_start_does_not_wait_for_a_release_that_hung_before_it() {
    begin(file(WEB, WORKER));
    hang("shop_worker");
    release(file(WEB, "worker: {image: 'worker:2'}"));
    type(StackSwitch.STOP, "shop_web");

    assertThat(type(StackSwitch.START)).allMatch(DeployVerdictTest::endsTheWait);
  }

  @Test
  void a_release_is_good_while_the_dependency_of_an_unchanged_job_is_away() {
    String db = "db: {image: db, deploy: {" + ON_N3 + "}}";
    String job = "migrate: {image: migrate, depends_on: [db], deploy: {mode: replicated-job}}";
    begin(file(db, job, WEB));
    switchOff();

    assertGood(release(file(db, job, NEW_WEB)));
  }

  @Test
  void a_release_is_red_if_an_unchanged_dependent_begins_to_crash() {
    String worker = "worker: {image: 'worker:1', depends_on: [web], restart: 'no'}";
    begin(file(WEB, worker));
    shop.deploy(file(NEW_WEB, worker));
    world.pass(3);
    shop.crash("shop_worker");

    assertNotGood(verdict());
  }

  @Test
  void a_release_that_fits_no_node_stays_red_when_repeated() {
    begin(file(WEB));
    assertNotGood(release(file(TOO_BIG)));
    assertNotGood(release(file(TOO_BIG)));
  }

  @Test
  void a_paused_node_holds_up_no_release_of_others() {
    String cache = "cache: {image: cache, deploy: {" + ON_N3 + "}}";
    begin(file(cache, WEB));
    world.set("n3", Availability.PAUSE);
    shop.crash("shop_cache");
    assertGood(release(file(cache, NEW_WEB)));
    shop.deploy(shop.request(file(cache)).withPrune(true));
    assertGood(verdict());
  }

  @Test
  void a_release_that_was_rolled_back_by_itself_fails_again() {
    String web = "web: {image: 'web:1', deploy: {update_config: {failure_action: rollback}}}";
    begin(file(web, WORKER));
    switchOff();
    for (int tries = 0; tries <= Revisions.MAX_PER_STACK + 1; tries++) {
      shop.deploy(file(web.replace("web:1", "web:2"), WORKER));
      shop.crash("shop_web");
      assertNotGood(verdict());
    }
    assertGood(release(file(web, "worker: {image: 'worker:2'}")));
  }
}
