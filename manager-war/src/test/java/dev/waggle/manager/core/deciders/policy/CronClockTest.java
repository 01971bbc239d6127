package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The wall clock begins at 07:00 UTC. */
class CronClockTest {
  private static final String EACH_MINUTE = "cron=* * * * *";

  private final PolicyWorld world = new PolicyWorld();

  private static ServiceSpec job(String... labels) {
    return spec(service("job").job(1, 1), labels);
  }

  private void complete() {
    world.end(world.running("job"), TaskState.COMPLETE);
  }

  @Test
  void no_write_begins_a_run_or_stops_one() {
    world.deploy(job("cron=1 8 * * *", "cron.zone=Europe/Berlin"));
    world.pass(59);
    assertThat(world.tasks("job")).isEmpty();
    assertThat(world.status("job")).isEqualTo("completed: next run 2026-11-24 08:01 Europe/Berlin");

    world.pass(3);
    world.deploy(spec(service("job").job(1, 1).image("other"), "cron=manual"));
    world.rollBack("job");
    world.pass(5);
    assertThat(world.tasks("job")).hasSize(1).isEqualTo(world.running("job"));
  }

  @Test
  void a_job_that_gets_a_schedule_finishes_its_run_and_one_that_loses_it_runs() {
    world.deploy(job());
    world.pass(1);
    world.deploy(job("cron=manual"));
    complete();
    assertThat(world.explain("job")).endsWith("the run of 2026-11-24 07:00 UTC completed");
    world.deploy(job());
    world.pass(1);
    assertThat(world.starts()).hasSize(2);
    assertThat(world.status("job")).isEmpty();
  }

  @Test
  void force_runs_it_now_and_its_client_waits_for_the_end() {
    world.deploy(job("cron=manual"));
    world.force("job");
    world.pass(1);
    assertThat(world.status("job")).isEmpty();
    complete();
    assertThat(world.status("job")).startsWith("completed");

    world.rollBack("job");
    world.rollBack("job");
    world.deploy(job("cron=manual"));
    world.pass(5);
    assertThat(world.starts()).hasSize(1);
  }

  @Test
  void a_run_that_is_under_way_skips_the_next_which_is_a_warning() {
    world.deploy(job(EACH_MINUTE));
    world.pass(65);
    assertThat(world.warnings()).isEmpty();
    world.pass(60);
    assertThat(world.starts()).hasSize(1);
    assertThat(world.warnings()).singleElement().asString().contains("07:02 UTC was skipped");
  }

  @Test
  void replace_stops_the_old_run() {
    world.deploy(job(EACH_MINUTE, "cron.overlap=replace"));
    world.pass(125);
    assertThat(world.starts()).hasSize(2);
    assertThat(world.running("job")).hasSize(1);
    assertThat(world.explain("job"))
        .endsWith("the run of 2026-11-24 07:01 UTC was replaced: the next run began");
    world.pass(120);
    assertThat(world.warnings()).singleElement().asString().contains("was replaced");
  }

  @Test
  void a_broken_run_ends_after_four_tries_and_is_paused_until_the_next() {
    world.deploy(
        spec(
            service("job").job(1, 1).restart("on-failure").restartWindow(Duration.ofSeconds(5)),
            "cron=1,10 * * * *"));
    world.pass(60);
    for (int tries = 0; tries < 4; tries++) {
      world.pass(10);
      world.end(world.running("job"), TaskState.FAILED);
    }
    world.pass(60);
    assertThat(world.starts()).hasSize(4);
    assertThat(world.status("job"))
        .startsWith("paused")
        .contains("07:01 UTC failed", "non-zero exit");
    assertThat(world.warnings()).singleElement().asString().contains("--force job");

    world.pass(480);
    complete();
    assertThat(world.status("job")).startsWith("completed");
    assertThat(world.warnings()).isEmpty();
  }

  @Test
  void a_global_run_has_the_nodes_of_its_beginning_and_keeps_its_history() {
    world.set("n3", Availability.DRAIN);
    world.deploy(spec(service("job").globalJob(), EACH_MINUTE));
    world.pass(62);
    world.set("n3", Availability.ACTIVE);
    world.pass(2);
    assertThat(world.nodesOf("job")).containsExactly("n1", "n2");
    complete();
    world.pass(60);
    assertThat(world.nodesOf("job")).containsExactly("n1", "n2", "n3");
    assertThat(world.tasks("job")).hasSize(5);
  }

  @Test
  void a_leader_whose_clock_is_behind_repeats_no_run() {
    world.deploy(job(EACH_MINUTE));
    world.pass(62);
    complete();
    world.newLeader(Duration.ofMinutes(-3));
    world.deploy(job("cron=*/1 * * * *"));
    world.pass(230);
    assertThat(world.starts()).hasSize(1);
    world.pass(10);
    assertThat(world.starts()).hasSize(2);
  }

  @Test
  void of_missed_instants_the_newest_runs_unless_it_is_too_late() {
    world.deploy(job("cron=@hourly", "cron.late=20m"));
    world.newLeader(Duration.ofMinutes(190));
    assertThat(world.explain("job"))
        .containsExactly(
            "next run 2026-11-24 11:00 UTC",
            "the run of 2026-11-24 10:00 UTC is under way",
            "the run of 2026-11-24 08:00 UTC was missed: the swarm had no leader or its clock jumped, for 2 runs");
    world.pass(1);
    complete();

    world.newLeader(Duration.ofMinutes(261));
    world.pass(5);
    assertThat(world.starts()).hasSize(1);
    assertThat(world.warnings()).singleElement().asString().contains("11:00 UTC was missed");
  }

  @Test
  void a_clock_that_was_years_ahead_does_not_stop_the_schedule() {
    world.deploy(job("cron=*/5 * * * *"));
    world.setClock(Duration.ofDays(20_000));
    world.pass(62);
    complete();
    world.newLeader(Duration.ZERO);
    world.pass(240);
    assertThat(world.starts()).hasSize(2);
    assertThat(world.warnings()).singleElement().asString().contains("clock went back");
  }

  @Test
  void a_restore_repeats_neither_the_open_run_nor_one_since() {
    world.deploy(job("cron=1,30 * * * *"));
    world.pass(62);
    world.setClock(Duration.ofMinutes(40));
    world.change(draft -> CronRuns.afterRestore(draft, world.now()));
    world.end(world.running("job"), TaskState.FAILED);
    world.pass(60);

    assertThat(world.starts()).hasSize(1);
    assertThat(world.status("job")).contains("next run 2026-11-24 08:01", "restored");
  }

  @Test
  void a_run_makes_no_version_stale_but_a_clients_write_does() {
    world.deploy(job(EACH_MINUTE));
    long read = world.stored("job").version().index();
    world.pass(62);
    assertThat(world.stored("job").version().index()).isGreaterThan(read);

    world.submit(PolicyWorld.update(job("cron=@daily"), read));
    assertThatThrownBy(() -> world.submit(PolicyWorld.update(job("cron=@hourly"), read)))
        .hasMessageContaining("out of sequence");
  }

  @Test
  void a_run_waits_for_its_dependencies_and_no_deploy_waits_for_that() {
    world.deploy(job(EACH_MINUTE, "depends-on=db"));
    world.pass(200);
    assertThat(world.waits("job")).containsExactly("waits for db: no service db");
    assertThat(world.status("job")).startsWith("completed");
    world.deploy(spec(service("db").replicas(1)));
    world.pass(3);
    assertThat(world.running("job")).hasSize(1);
  }

  @Test
  void each_act_is_the_policys_and_a_plan_begins_no_run() {
    world.deploy(job(EACH_MINUTE));
    world.pass(62);
    complete();

    assertThat(
            world.entries().stream()
                .flatMap(entry -> entry.events().stream())
                .filter(event -> event.ref().kind() == ObjectKind.SERVICE)
                .map(event -> event.by().orElse("")))
        .containsExactly("anna", "dev.waggle.cron", "dev.waggle.cron");
    assertThat(world.forecast().plan(world.write(job("cron=*/2 * * * *"))).summary())
        .containsExactly("No task starts or stops.");
  }

  @Test
  void a_job_without_tasks_is_refused() {
    assertThatThrownBy(() -> world.deploy(spec(service("job").job(0, 0), EACH_MINUTE)))
        .hasMessageContaining("0 replicas");
  }

  @Test
  void a_node_without_room_does_not_stop_a_global_job_on_the_others() {
    world.deploy(
        spec(service("web").replicas(1).port("host", 80)),
        spec(service("job").globalJob().port("host", 80), EACH_MINUTE));
    world.pass(62);
    complete();
    world.pass(60);
    assertThat(world.nodesOf("job")).containsExactly("n2", "n3");
    assertThat(world.warnings()).singleElement().asString().contains("failed", "port");
  }

  @Test
  void a_run_whose_node_is_lost_says_so() {
    world.deploy(spec(service("job").job(1, 1).restart("none"), EACH_MINUTE));
    world.pass(62);
    world.set("n1", NodeState.DOWN);
    assertThat(world.status("job")).endsWith("its node n1 was lost");
  }

  @Test
  void an_update_and_a_forced_run_fit_in_one_round() {
    world.deploy(job("cron=manual"));
    var force =
        new ServiceAdjustment(Optional.empty(), Optional.empty(), true, Optional.empty(), true);
    var update = world.write(spec(service("job").job(1, 1).image("new"), "cron=manual"));
    world.change(draft -> {
      update.decide(draft, world.now()).orThrow();
      force.command("job").decide(draft, world.now()).orThrow();
    });
    world.pass(1);
    assertThat(world.starts()).containsExactly("new");
  }

  @Test
  void a_run_that_replaces_another_waits_for_all_its_slots() {
    world.deploy(spec(service("job").job(1, 2), EACH_MINUTE, "cron.overlap=replace"));
    world.pass(62);
    complete();
    world.pass(59);
    assertThat(world.waits("job")).containsExactly("waits for job: its previous run is stopping");
    world.pass(2);
    assertThat(world.running("job")).hasSize(1);
  }

  @Test
  void a_timeout_ends_each_run_that_hangs_also_under_a_new_leader() {
    world.deploy(job(EACH_MINUTE, "timeout=20s"));
    world.pass(70);
    world.newLeader(Duration.ZERO);
    world.pass(11);
    assertThat(world.running("job")).isEmpty();
    assertThat(world.status("job")).contains("failed: it took longer than its timeout of 20");
    world.pass(55);
    assertThat(world.running("job")).hasSize(1);
    assertThat(world.stored("job").cron().orElseThrow().unsuccessfulRuns()).isOne();
    complete();
    world.pass(20);
    assertThat(world.stored("job").cron().orElseThrow().unsuccessfulRuns()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0s", "-1m", "5", "721h", "soon"})
  void a_wrong_timeout_is_refused(String value) {
    assertThatThrownBy(() -> world.deploy(job("timeout=" + value)))
        .hasMessageContaining("from 1s to 720h");
  }
}
