package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.deciders.stack.ServiceRollout;
import dev.waggle.manager.core.reading.console.JobsView;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.CronState.Result;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ManualRunsTest {
  private static final RunRequest BARE =
      RunRequestBuilder.builder()
          .service("backup")
          .command(List.of())
          .entrypoint(List.of())
          .env(List.of())
          .build();
  private static final RunRequest NOW = BARE.withCommand(List.of("now"));

  private final PolicyWorld world = new PolicyWorld();

  private void deploy(String... labels) {
    world.deploy(spec(service("backup").job(1, 1), labels));
    world.pass(2);
  }

  private void run(RunRequest request, TaskState end) {
    world.submit(OneOffCommands.create("once", request, Optional.empty()));
    world.submit(OneOffCommands.start("once", world.tasks("once").getFirst().id().value()));
    world.pass(2);
    world.end(world.running("once"), end);
    world.pass(1);
  }

  private void failScheduledRun() {
    world.force("backup");
    for (world.pass(1); cron().run().isPresent(); world.pass(6)) {
      world.end(world.running("backup"), TaskState.FAILED);
    }
  }

  private CronState cron() {
    return world.stored("backup").cron().orElseThrow();
  }

  @Test
  void the_jobs_own_command_counts_once_also_with_a_new_leader() {
    deploy("cron=manual");
    run(BARE.withDetach(true).withKeep(true), TaskState.COMPLETE);
    world.newLeader(Duration.ZERO);
    world.pass(20);
    assertThat(cron().past()).extracting(CronState.Past::result).containsExactly(Result.COMPLETED);
    assertThat(world.explain("backup").toString()).contains("completed: started by hand");
    assertThat(world.starts()).hasSize(1);
  }

  @Test
  void the_alias_counts_and_ends_a_series_of_failures() {
    deploy("cron=manual", "cron.alias=now");
    failScheduledRun();
    assertThat(cron().unsuccessfulRuns()).isOne();
    run(NOW, TaskState.COMPLETE);
    assertThat(cron().unsuccessfulRuns()).isZero();
  }

  @Test
  void the_stacks_status_names_a_failed_run_until_one_succeeds() {
    deploy("cron=manual");
    failScheduledRun();
    assertThat(status().state()).isEqualTo(Rollout.CONVERGED);
    assertThat(status().has(Reason.RUN_FAILED)).isTrue();
    assertThat(status().text()).contains("its last run failed").endsWith("exit status 1");
    run(BARE, TaskState.COMPLETE);
    assertThat(status().has(Reason.RUN_FAILED)).isFalse();
    assertThat(status().text()).isEqualTo("runs by its schedule");
  }

  private StackStatus.Part status() {
    return new ServiceRollout(world.state(), world.stored("backup"), 0).progress();
  }

  static Stream<RunRequest> others() {
    return Stream.of(
        BARE.withCommand(List.of("list")),
        BARE.withCommand(List.of("now", "--help")),
        BARE.withEntrypoint(List.of("sh")),
        NOW.withEntrypoint(List.of("echo")),
        NOW.withEnv(List.of("PGDATABASE=other")),
        NOW.withUser(Optional.of("nobody")),
        BARE.withDir(Optional.of("/tmp")));
  }

  @ParameterizedTest
  @MethodSource("others")
  void another_command_is_no_run(RunRequest request) {
    deploy("cron=manual", "cron.alias=now");
    run(request, TaskState.COMPLETE);
    assertThat(cron().past()).isEmpty();
  }

  @Test
  void no_word_counts_without_the_label() {
    deploy("cron=manual");
    run(NOW, TaskState.COMPLETE);
    assertThat(cron().past()).isEmpty();
  }

  @Test
  void one_task_is_no_run_of_a_job_that_needs_several() {
    world.deploy(spec(service("backup").job(1, 2), "cron=manual"));
    run(BARE, TaskState.COMPLETE);
    assertThat(cron().past()).isEmpty();
  }

  @Test
  void a_failure_is_no_success() {
    deploy("cron=manual");
    run(BARE, TaskState.FAILED);
    assertThat(cron().past()).isEmpty();
  }

  @Test
  void the_last_success_outlasts_any_number_of_failures() {
    deploy("cron=manual");
    run(BARE, TaskState.COMPLETE);
    for (int i = 0; i < 13; i++) {
      failScheduledRun();
    }
    assertThat(cron().past()).hasSize(11);
    assertThat(cron().past().getFirst().result()).isEqualTo(Result.COMPLETED);
    assertThat(cron().unsuccessfulRuns()).isEqualTo(10);
  }

  @Test
  void the_console_lists_scheduled_jobs_with_the_failing_one_first() {
    deploy("cron=manual");
    world.deploy(spec(service("archive").job(1, 1), "cron=@yearly"), spec(service("web")));
    run(BARE, TaskState.COMPLETE);
    failScheduledRun();
    NodeId self = world.node("n1").id();
    RuntimeFacts.Managers managers =
        new RuntimeFacts.Managers(
            self, Optional.of(self), Instant.EPOCH, Set.of(self), Set.of(self), "");
    JobsView jobs = jobs(new RuntimeFacts(Optional.of(managers), Map.of(), Authors.NONE));
    assertThat(jobs.rows()).extracting(JobsView.Row::name).containsExactly("backup", "archive");
    JobsView.Row backup = jobs.rows().get(0);
    assertThat(backup.lastSuccess().orElseThrow()).isBefore(backup.lastFailure().orElseThrow());
    assertThat(backup.lastFailureDue()).isEqualTo(cron().last().map(run -> run.due()));
    assertThat(jobs.rows().get(1).lastSuccess()).isEmpty();
    assertThat(jobs.rows().get(1).nextRun()).isPresent();
    assertThat(jobs.swarmBackup()).isEmpty();
    assertThat(jobs(RuntimeFacts.NONE).rows()).as("the past").isEmpty();
  }

  private JobsView jobs(RuntimeFacts facts) {
    return (JobsView) new Views(world.state(), facts).answer(ViewQuery.parse("jobs", Map.of()));
  }
}
