package dev.waggle.manager.core.deciders.policy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.deciders.restart.Failing;
import dev.waggle.manager.core.leader.Deadlines;
import dev.waggle.manager.core.reading.console.ServiceView;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests current and historical views of a crash-looping service, with the real deciders. */
class CrashLoopTest {
  private final PolicyWorld world = new PolicyWorld();
  private final Map<Long, String> seen = new TreeMap<>();

  private void deploy(String mode, String restart) {
    world.deploy(
        EngineJson.api()
            .fromJson(
                """
                {"Name":"web","Mode":{%s},"TaskTemplate":{"RestartPolicy":{%s},
                 "ContainerSpec":{"Image":"web:1","Env":["WORD=hunter2!"]}}}\
                """
                    .formatted(mode, restart),
                ServiceSpec.class));
    awaitRunning();
  }

  private void deploy() {
    deploy("\"Replicated\":{\"Replicas\":1}", "\"Delay\":20000000000");
  }

  private void keep(long tasks) {
    ClusterSpec spec =
        EngineJson.api()
            .fromJson(
                "{\"Orchestration\":{\"TaskHistoryRetentionLimit\":" + tasks + "}}",
                ClusterSpec.class);
    world.change(draft -> draft.put(world.state().cluster().orElseThrow().withSpec(spec)));
  }

  private void awaitRunning() {
    for (int second = 0; second < 100 && world.running("web").isEmpty(); second++) {
      world.pass(1);
    }
  }

  private void end(int times, TaskState how) {
    for (int i = 0; i < times; i++) {
      world.end(world.running("web"), how);
      awaitRunning();
    }
  }

  /** Reports a status from an agent whose clock is far off. */
  private void report(Task task, TaskState state, String error) {
    world.change(draft ->
        draft.put(
            TaskTransitions.observed(
                task, TaskStatus.of(Instant.EPOCH, state, "started").withErr(error), world.now())));
  }

  private static ServiceView view(ClusterState state) {
    return (ServiceView)
        new Views(state, RuntimeFacts.NONE).answer(ViewQuery.parse("services/web", Map.of()));
  }

  private static String verdict(ServiceView view) {
    return view.frame().health() + " " + view.service().failing();
  }

  private String line() {
    ServiceView view = view(world.state());
    seen.put(view.index(), verdict(view));
    return (view.service().health().name().toLowerCase(Locale.ROOT)
            + " "
            + view.service().why().orElse(""))
        .strip();
  }

  @AfterEach
  void the_past_is_judged_as_it_was_then() {
    seen.forEach((index, then) ->
        assertThat(verdict(view(world.past(index)))).as("at %d", index).isEqualTo(then));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 5})
  void it_is_in_trouble_until_a_task_has_run_for_a_while_whatever_history_is_kept(long kept) {
    keep(kept);
    deploy();
    Instant first = world.now().wallClock();
    world.end(world.running("web"), TaskState.FAILED);
    assertThat(line()).isEqualTo("bad 1 of 1 task failed and starts again: exit status 1.");
    awaitRunning();
    assertThat(line()).isEqualTo("ok");

    end(7, TaskState.FAILED);
    world.newLeader(Duration.ofHours(3));
    world.pass(29);
    assertThat(line()).isEqualTo("bad 1 of 1 task keeps failing (8 times): exit status 1.");
    assertThat(view(world.state()).service().failing()).contains(new Failing(1, 8, first));
    assertThat(view(world.state()).detail().failedTask().isPresent()).isEqualTo(kept > 1);

    world.pass(1);
    assertThat(line()).isEqualTo("ok");
    assertThat(world.dueMillis()).isEqualTo(Long.MAX_VALUE);
    end(6, TaskState.FAILED);
  }

  @Test
  void a_new_leader_finds_the_deadline_and_under_an_older_one_any_later_entry_will_do() {
    deploy();
    end(2, TaskState.FAILED);
    ClusterState state = world.state();
    long due = state.clusterMillis() + 30_000;
    Deadlines deadlines = new Deadlines();
    deadlines.rebuild(state);
    assertThat(deadlines.next(state, state.clusterMillis())).isEqualTo(due);

    Applied later =
        StateReducer.apply(
            state, state.appliedIndex() + 1, 1, new Draft(state).toTransaction(1, due));
    assertThat(view(later.state()).service().failing()).isEmpty();
  }

  @Test
  void a_task_must_outlast_those_that_failed_and_after_ten_minutes_the_count_begins_anew() {
    deploy();
    for (int i = 0; i < 2; i++) {
      world.pass(120);
      end(1, TaskState.FAILED);
    }
    world.pass(200);
    assertThat(line()).contains("(2 times)");
    world.pass(60);
    assertThat(line()).isEqualTo("ok");
    end(1, TaskState.FAILED);
    assertThat(line()).contains("(3 times)");
    world.pass(600);
    end(1, TaskState.FAILED);
    assertThat(line()).isEqualTo("ok");
  }

  @ParameterizedTest
  @CsvSource({
    "5, 0, bad 1 of 1 task keeps failing (3 times): it exited with 0.",
    "30, 0, ok",
    "5, 40, ok"
  })
  void exits_with_0_are_a_loop_unless_they_are_periodic_work(long delay, long runs, String line) {
    deploy("\"Replicated\":{\"Replicas\":1}", "\"Delay\":" + delay * 1_000_000_000);
    for (int i = 0; i < 3; i++) {
      world.pass(runs);
      end(1, TaskState.COMPLETE);
    }
    assertThat(line()).isEqualTo(line);
  }

  @Test
  void a_job_keeps_failing_until_it_completes() {
    deploy("\"ReplicatedJob\":{}", "");
    end(2, TaskState.FAILED);
    assertThat(line()).contains("keeps failing (2 times)");
    end(1, TaskState.COMPLETE);
    assertThat(line()).isEqualTo("idle");
  }

  @Test
  void the_failures_of_a_global_service_are_added_up() {
    deploy("\"Global\":{}", "");
    end(2, TaskState.FAILED);
    assertThat(line()).startsWith("bad 3 of 3 tasks keep failing (6 times)");
  }

  @Test
  void neither_a_drain_nor_scaling_ends_it_but_another_spec_does() {
    deploy();
    end(2, TaskState.FAILED);
    world.set(world.nodesOf("web").getFirst(), Availability.DRAIN);
    awaitRunning();
    List<Task> shaky = world.running("web");
    world.scale("web", 2);
    world.end(shaky, TaskState.FAILED);
    world.pass(2);
    assertThat(line()).startsWith("warn 1 of 2 tasks keeps failing (3 times)");
    world.force("web");
    world.pass(20);
    assertThat(line()).isEqualTo("ok");
  }

  @Test
  void a_rejected_task_that_rests_has_not_given_up() {
    deploy();
    end(1, TaskState.FAILED);
    world.end(world.running("web"), TaskState.FAILED);
    world.tasks("web").stream()
        .filter(DesiredState::isWanted)
        .forEach(task -> report(task, TaskState.REJECTED, "No such image"));
    assertThat(line()).endsWith("keeps failing (2 times): No such image.");
  }

  @ParameterizedTest
  @CsvSource({
    "task: non-zero exit (137): out of memory: the memory limit is 64 MiB, times): out of memory: the memory limit is 64 MiB.",
    "task: non-zero exit (137): dockerexec: unhealthy container: the health check exited with 1; last output: x, times): the health check failed: it exited with 1.",
    "dockerexec: unhealthy container, times): the health check failed.",
    "cannot use hunter2! here, times): cannot use … here.",
    "task: non-zero exit (255): the engine or its machine was shut down, ok"
  })
  void the_cause_outlasts_the_failed_task(String error, String end) {
    keep(0);
    deploy();
    for (int i = 0; i < 2; i++) {
      report(world.running("web").getFirst(), TaskState.FAILED, error);
      awaitRunning();
    }
    assertThat(line()).endsWith(end);
  }

  @Test
  void a_value_that_only_the_failed_task_had_is_hidden_also_where_the_error_is_cut() {
    keep(0);
    deploy();
    world.deploy(world.stored("web").spec().withLabels(Map.of("word", "swordfish")));
    end(1, TaskState.FAILED);
    world.deploy(world.stored("web").spec().withLabels(Map.of()));
    report(
        world.running("web").getFirst(),
        TaskState.FAILED,
        "swordfish " + "x".repeat(282) + "hunter2! is wrong");
    assertThat(line()).contains("xxx").doesNotContain("swordfish", "hunt");
  }

  @Test
  void only_the_time_in_which_a_task_ran_counts_whatever_it_reports_meanwhile() {
    deploy();
    world.hang(_ -> true);
    end(1, TaskState.FAILED);
    world.pass(600);
    world.hang(_ -> false);
    world.pass(21);
    report(world.running("web").getFirst(), TaskState.RUNNING, "");
    end(1, TaskState.FAILED);
    world.pass(39);
    report(world.running("web").getFirst(), TaskState.RUNNING, "");
    assertThat(line()).contains("(2 times)");
    world.pass(1);
    assertThat(line()).isEqualTo("ok");
  }

  @Test
  void in_the_past_ten_minutes_of_running_end_a_loop_without_a_row_that_says_so() {
    deploy();
    end(2, TaskState.FAILED);
    long started = world.state().appliedIndex();
    for (int second = 0; second < 600; second++) {
      world.label("n1", Map.of("second", "s" + second));
    }
    end(1, TaskState.FAILED);
    assertThat(view(world.past(started + 590)).service().failing()).isPresent();
    assertThat(view(world.past(started + 600)).service().failing()).isEmpty();
  }

  @Test
  void it_keeps_failing_while_its_next_task_cannot_start_or_is_pending() {
    deploy();
    end(1, TaskState.FAILED);
    world.end(world.running("web"), TaskState.FAILED);
    world.tasks("web").stream()
        .filter(DesiredState::isWanted)
        .forEach(task -> report(task, TaskState.PREPARING, "no answer"));
    assertThat(line())
        .contains("keeps failing (2 times): exit status 1", "cannot start: no answer");
    List.of("n1", "n2", "n3").forEach(node -> world.set(node, Availability.DRAIN));
    world.pass(30);
    assertThat(line()).contains("keeps failing (2 times)", "is pending");
  }
}
