package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.reading.console.NodesView;
import dev.waggle.manager.core.reading.console.ServiceDetail;
import dev.waggle.manager.core.reading.console.ServiceReport;
import dev.waggle.manager.core.reading.console.ServiceView;
import dev.waggle.manager.core.reading.console.ServicesView;
import dev.waggle.manager.core.reading.console.TasksView;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.reading.history.timeline.Stories;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how policy states appear in views, in the history and in historical views. */
class PolicyViewsTest {
  private final PolicyWorld world = new PolicyWorld().withEmptyDisks();
  private final List<Seen> seen = new ArrayList<>();

  private record Seen(long index, String service, String line) {}

  private static ServiceView view(ClusterState state, String name) {
    return (ServiceView)
        new Views(state, RuntimeFacts.NONE).answer(ViewQuery.parse("services/" + name, Map.of()));
  }

  private static String line(ClusterState state, String name) {
    ServicesView.Row row = view(state, name).service();
    assertThat(row.update().filter(update -> !update.state().startsWith("rollback")))
        .as("a rolling update")
        .isEmpty();
    return (row.health() + " " + row.count() + " " + row.why().orElse("")).strip();
  }

  private String line(String name) {
    String line = line(world.state(), name);
    seen.add(new Seen(world.state().appliedIndex(), name, line));
    return line;
  }

  private ServiceReport explain(String name) {
    return new Views(world.state(), RuntimeFacts.NONE).explain(name);
  }

  /** Returns the history lines, newest first. Problems start with "!". */
  private List<String> stories() {
    return new Stories(world.state(), Optional.empty(), Optional.empty(), Optional.empty(), 100)
        .folded(world.newestFirst()).rows().stream()
            .map(story ->
                (story.trouble() ? "! " : "")
                    + story.text().replaceAll("task new\\d+: |2026-11-24 ", "")
                    + story.tasks().map(tasks -> " " + tasks.lines()).orElse(""))
            .toList();
  }

  @AfterEach
  void the_past_shows_what_was_seen_then() {
    for (Seen then : seen) {

      assertThat(line(world.past(then.index()), then.service()))
          .as("at %d", then.index())
          .isEqualTo(then.line());
    }
  }

  @Test
  void a_job_with_a_schedule_is_idle_between_runs_unless_the_last_one_failed() {
    ServiceSpec report = spec(service("report").job(1, 1).restart("none"), "cron=* * * * *");
    world.deploy(report);
    assertThat(line("report")).isEqualTo("IDLE –");
    assertThat(view(world.state(), "report").service().nextRun())
        .contains(Clusters.WALL_CLOCK.plusSeconds(60));
    world.pass(65);
    assertThat(line("report")).isEqualTo("OK 0 of 1 done");
    world.pass(60);
    assertThat(line("report")).startsWith("WARN 0 of 1 done A run was skipped");
    world.end(world.running("report"), TaskState.FAILED);
    assertThat(line("report")).startsWith("BAD – The last run failed").endsWith("exit status 1.");
    assertThat(explain("report").help())
        .contains("Run it again: docker service update --force report");
    assertThat(
            new SwarmHealth(world.state(), RuntimeFacts.NONE)
                .service("report")
                .diagnosis()
                .isUpdatePaused())
        .isFalse();
    world.force("report");
    world.pass(2);
    world.end(world.running("report"), TaskState.COMPLETE);
    assertThat(line("report")).isEqualTo("IDLE –");
    assertThat(stories())
        .startsWith(
            "report: the run of 07:02 UTC completed",
            "anna started a run of report [report completed on n1]")
        .contains(
            "! report: the run of 07:01 UTC failed: exit status 1",
            "! report: the run of 07:02 UTC was skipped: the last run was still under way");

    for (int run = 0; run < 12; run++) {
      world.pass(60);
      assertThat(line("report")).isEqualTo("OK 0 of 1 done");
      world.end(world.running("report"), TaskState.COMPLETE);
    }
    assertThat(stories())
        .startsWith(
            "report: the run of 07:14 UTC completed",
            "report: the run of 07:14 UTC began [report completed on n1]",
            "report: the run of 07:13 UTC completed");
  }

  @Test
  void a_held_task_is_on_its_way_unless_its_dependency_is_missing_or_has_failed() {
    world.deploy(spec(service("app"), "depends-on=migrate"));
    assertThat(line("app")).isEqualTo("BAD 0 of 1 It waits for migrate: no service migrate.");
    assertThat(explain("app").help()).singleElement().asString().startsWith("Create migrate");
    world.deploy(spec(service("migrate").job(1, 1).restart("none")));
    world.pass(2);
    assertThat(line("app")).isEqualTo("BUSY 0 of 1 It waits for migrate: its run is not complete.");
    assertThat(stories()).noneMatch(text -> text.startsWith("!"));
    world.end(world.running("migrate"), TaskState.FAILED);
    assertThat(line("app")).startsWith("BAD 0 of 1 It waits for migrate: the run failed");
    assertThat(explain("app").help())
        .containsExactly("Get migrate to complete: then app goes on by itself.");
    assertThat(line("migrate"))
        .startsWith("BAD")
        .contains("exit status 1")
        .doesNotContain("update");
    world.force("migrate");
    world.pass(2);
    world.end(world.running("migrate"), TaskState.COMPLETE);
    world.pass(2);
    assertThat(line("app")).isEqualTo("OK 1 of 1");
    assertThat(stories())
        .contains("app: its dependencies are ready")
        .noneMatch(text -> text.contains("The update"));
  }

  @Test
  void a_held_update_is_no_rolling_update() {
    world.deploy(spec(service("app")), spec(service("migrate").job(1, 1).restart("none")));
    world.pass(2);
    world.deploy(
        spec(
            service("app")
                .image("app:2")
                .updating(config -> config.withFailureAction(Optional.of("rollback"))),
            "depends-on=migrate"));
    assertThat(line("app"))
        .isEqualTo("BUSY 1 of 1 The update waits for migrate: its run is not complete.");
    world.end(world.running("migrate"), TaskState.FAILED);
    assertThat(line("app"))
        .contains("The last update was rolled back because of migrate: the run failed");
    assertThat(stories()).startsWith("! Service app was rolled back because a dependency failed");
  }

  @Test
  void a_dependency_that_wants_no_task_needs_a_person() {
    world.deploy(spec(service("db").replicas(0)), spec(service("app"), "depends-on=db"));
    assertThat(explain("app").help()).containsExactly("Get db to run: then app goes on by itself.");
  }

  @Test
  void a_task_that_waits_for_its_pin_says_so_and_no_other_node_has_room() {
    world.deploy(spec(mounting(service("db"), "data"), "volumes=pinned"));
    world.pass(2);
    assertThat(stories())
        .startsWith("Volume data was pinned to n1", "anna created service db [db.1 started on n1]");
    NodesView.Row node =
        ((NodesView)
                new Views(world.state(), RuntimeFacts.NONE)
                    .answer(ViewQuery.parse("nodes", Map.of())))
            .rows()
            .getFirst();
    assertThat(node.pins()).containsExactly("data");
    assertThat(node.labels()).isEmpty();

    world.set("n1", Availability.DRAIN);
    world.pass(10);
    assertThat(line("db")).startsWith("BAD").endsWith("n1 has volume data and is drained.");
    assertThat(explain("db").nodes()).noneMatch(ServiceReport.NodeAnswer::accepts);
    assertThat(explain("db").help()).hasSize(2).startsWith("Set n1 to active.");
    world.label("n1", Map.of());
    assertThat(stories().getFirst())
        .startsWith("anna updated node n1: labels, unpinned volume data");
  }

  @Test
  void the_two_tasks_of_a_move_are_no_fault_and_the_history_says_why() {
    world.set("n3", Availability.DRAIN);
    world.deploy(spec(service("web").replicas(3), "rebalance=auto"));
    world.set("n3", Availability.ACTIVE);
    for (int second = 0; second < 100 && world.state().movingTasks().isEmpty(); second++) {
      world.pass(1);
    }
    assertThat(line(world.state(), "web"))
        .isEqualTo("OK 3 of 3 1 of 3 tasks moves to another node.");
    assertThat(explain("web").slots())
        .extracting(TasksView.Row::why)
        .containsExactly(Optional.of("moves here from n1"));
    world.pass(60);
    assertThat(stories())
        .startsWith(
            "Rebalancing moved web.3 from n1 to n3",
            "Rebalancing began to move web.3 to n3, to spread the tasks evenly [web.3 moved from n1 to n3]");
  }

  @Test
  void the_status_of_a_schedule_makes_no_plan_a_rollback() {
    world.deploy(spec(service("report").job(1, 1), "cron=@daily"));
    ServiceSpec hourly = spec(service("report").job(1, 1), "cron=@hourly");

    assertThat(world.forecast().plan(world.write(hourly)).title()).isEqualTo("Update report");
  }

  @Test
  void a_scheduled_job_shows_the_restarts_that_it_gets() {
    world.deploy(spec(service("report").job(1, 1), "cron=@daily"));

    assertThat(view(world.state(), "report").detail().facts())
        .contains(new ServiceDetail.Fact("Restarts", "never"));

    world.deploy(spec(service("report").job(1, 1).restart("on-failure"), "cron=@daily"));
    assertThat(view(world.state(), "report").detail().facts())
        .contains(new ServiceDetail.Fact("Restarts", "on failure, after 5 s, at most 3 times"));
  }

  @Test
  void the_history_tells_of_a_recovery() {
    world.deploy(spec(service("web").replicas(1)));
    for (int i = 0; i < 2; i++) {
      world.pass(8);
      world.end(world.running("web"), TaskState.FAILED);
    }
    world.pass(40);
    assertThat(stories().getFirst())
        .contains("2 tasks of web failed", ": exit status 1", "web.1 recovered on");
  }

  @Test
  void the_history_tells_of_a_task_that_was_kept_unhealthy() {
    world.deploy(spec(service("web").replicas(1), "replace-unhealthy=never"));
    world.pass(600);
    world.setUnhealthy(world.running("web"), true);
    long then = world.state().appliedIndex();

    assertThat(stories().getFirst()).contains("web.1 turned unhealthy on");

    world.setUnhealthy(world.running("web"), false);

    assertThat(stories().getFirst()).contains("web.1 recovered on");
    assertThat(line(world.past(then), "web")).startsWith("BAD 0 of 1").contains("unhealthy");
  }

  @Test
  void a_step_of_the_autoscaler_is_a_story_with_its_figures() {
    world.deploy(AutoscalerTest.API, AutoscalerTest.API);
    world.pass(35);
    assertThat(line("api")).isEqualTo("OK 2 of 2");
    world.use(_ -> Use.of(75_000_000, 1));
    world.pass(20);
    assertThat(line("api")).isEqualTo("OK 3 of 3");
    assertThat(stories().getFirst())
        .startsWith(
            "api: autoscaled from 2 to 3: 2 tasks use 0.15 CPU, with a target of 0.05 CPU each [");
    assertThat(view(world.state(), "api").detail().rollBackChanges()).isEmpty();
  }
}
