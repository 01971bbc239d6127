package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.inShop;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.stack.StackSwitch;
import dev.waggle.manager.core.deciders.stack.ServiceRollout;
import dev.waggle.manager.core.reading.health.CronAge;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.Verification;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VerifierTest {
  private static final String JOB = "shop_backup";
  private static final String RUN = "shop_backup-run-verifier";
  private static final RunRequest VERIFY =
      RunRequestBuilder.builder()
          .service(JOB)
          .command(List.of("verify"))
          .entrypoint(List.of())
          .env(List.of())
          .build();

  private final PolicyWorld world = new PolicyWorld();

  private void deploy(String... labels) {
    String[] all =
        Stream.concat(Stream.of("cron=@yearly"), Stream.of(labels)).toArray(String[]::new);
    world.deploy(inShop(spec(service("backup").job(1, 1), all)), inShop(spec(service("web"))));
    world.pass(2);
  }

  private void backUp() {
    world.force(JOB);
    world.pass(2);
    world.end(world.running(JOB), TaskState.COMPLETE);
  }

  private void waitFor(Duration time) {
    world.skip(time.toMillis());
    world.pass(3);
  }

  private void beginVerification(String... labels) {
    deploy(
        Stream.concat(Stream.of("cron.verify=@daily"), Stream.of(labels)).toArray(String[]::new));
    backUp();
    waitFor(Duration.ofDays(1));
    assertThat(world.running(RUN)).hasSize(1);
  }

  private void runByHand(RunRequest request, TaskState end) {
    String name = "once" + world.entries().size();
    world.submit(OneOffCommands.create(name, request, Optional.empty()));
    world.submit(OneOffCommands.start(name, world.tasks(name).getFirst().id().value()));
    world.pass(2);
    world.end(world.running(name), end);
  }

  private Optional<Service> run() {
    return world.state().serviceNamed(RUN);
  }

  private Optional<Instant> verified() {
    return world.stored(JOB).verification().flatMap(Verification::lastSuccess);
  }

  private Optional<String> failure() {
    return world.stored(JOB).failedVerification().map(Verification.Failure::why);
  }

  private void turn(StackSwitch how, String... services) {
    world.submit(how.command("shop", new ServiceNames(List.of(services))));
    world.pass(3);
  }

  private CronAge age() {
    return new CronAge(world.state(), world.stored(JOB));
  }

  @Test
  void nothing_is_verified_or_expected_before_the_first_success() {
    deploy("cron.verify=@daily");
    waitFor(Duration.ofDays(3));
    assertThat(run()).isEmpty();
    assertThat(age().verificationOverdueAt()).isEmpty();
    assertThat(world.explain(JOB)).contains("it is not verified before its first success");
    backUp();
    assertThat(run()).isEmpty();
    assertThat(age().verificationOverdueAt().orElseThrow()).isAfter(world.now().wallClock());
  }

  @Test
  void a_time_runs_once_with_one_argument_and_is_no_backup() {
    beginVerification();
    Optional<Instant> backup = age().lastSuccess();
    assertThat(run().orElseThrow().spec().taskTemplateOrEmpty().containerOrEmpty().args())
        .contains(List.of("verify"));
    List<Task> begun = world.running(RUN);
    waitFor(Duration.ofMinutes(90));
    world.newLeader(Duration.ZERO);
    assertThat(world.running(RUN)).isEqualTo(begun);
    world.end(world.running(RUN), TaskState.COMPLETE);
    assertThat(verified()).contains(world.now().wallClock());
    assertThat(age().lastSuccess()).isEqualTo(backup);
    world.newLeader(Duration.ZERO);
    waitFor(Duration.ofMinutes(59));
    assertThat(world.tasks(RUN)).as("kept for its logs").hasSize(1);
    assertThat(world.running(RUN)).isEmpty();
    waitFor(Duration.ofMinutes(2));
    assertThat(run()).isEmpty();
  }

  @Test
  void the_next_time_replaces_a_run_that_is_still_kept() {
    beginVerification("cron.verify=* * * * *");
    world.end(world.running(RUN), TaskState.FAILED);
    world.pass(65);
    world.end(world.running(RUN), TaskState.COMPLETE);
    assertThat(failure()).isEmpty();
  }

  @Test
  void a_failure_fails_no_deploy_and_stays_until_a_verification_succeeds() {
    beginVerification();
    world.end(world.running(RUN), TaskState.FAILED);
    backUp();
    StackStatus.Part status = new ServiceRollout(world.state(), world.stored(JOB), 0).progress();
    assertThat(status.state()).isEqualTo(Rollout.CONVERGED);
    assertThat(status.text()).contains("its last verification failed").endsWith("exit status 1");
    assertThat(world.running(RUN)).isEmpty();

    runByHand(VERIFY, TaskState.FAILED);
    runByHand(VERIFY.withCommand(List.of("verify", "4f1c")), TaskState.COMPLETE);
    runByHand(VERIFY.withEnv(List.of("RESTIC_REPOSITORY=other")), TaskState.COMPLETE);
    assertThat(failure()).isPresent();
    assertThat(verified()).isEmpty();
    runByHand(VERIFY, TaskState.COMPLETE);
    assertThat(failure()).isEmpty();
    assertThat(verified()).isPresent();
  }

  @Test
  void a_backup_and_a_deploy_go_on_beside_it() {
    beginVerification();
    deploy("cron.verify=@daily", "cron.late=2h");
    backUp();
    assertThat(age().lastSuccess()).contains(world.now().wallClock());
    assertThat(world.running(RUN)).hasSize(1);
  }

  @Test
  void a_drain_stops_it_and_it_begins_again_elsewhere() {
    beginVerification();
    String node = world.nodesOf(RUN).getFirst();
    world.set(node, Availability.DRAIN);
    world.pass(5);
    assertThat(world.nodesOf(RUN)).hasSize(1).doesNotContain(node);
    assertThat(failure()).isEmpty();
  }

  @Test
  void a_stop_ends_it_and_a_start_repeats_it() {
    beginVerification();
    turn(StackSwitch.STOP);
    assertThat(run()).isEmpty();
    turn(StackSwitch.START);
    assertThat(world.running(RUN)).hasSize(1);
    assertThat(failure()).isEmpty();
  }

  @Test
  void it_fails_at_the_jobs_timeout() {
    beginVerification("timeout=10m");
    waitFor(Duration.ofMinutes(10));
    assertThat(failure().orElseThrow()).contains("longer than its timeout");
    assertThat(world.running(RUN)).isEmpty();
  }

  @Test
  void it_fails_if_it_cannot_start() {
    beginVerification();
    Stream.of("n1", "n2", "n3").forEach(node -> world.set(node, Availability.DRAIN));
    world.pass(3);
    waitFor(Duration.ofMinutes(61));
    assertThat(failure().orElseThrow()).contains("could not start");
  }

  @Test
  void it_fails_if_a_service_has_its_name() {
    world.deploy(spec(service("other")).withName(RUN));
    deploy("cron.verify=@daily");
    backUp();
    waitFor(Duration.ofDays(1));
    assertThat(failure().orElseThrow()).endsWith("remove the service " + RUN);
  }

  @Test
  void without_the_label_nothing_is_left() {
    beginVerification();
    deploy();
    assertThat(run()).isEmpty();
    assertThat(world.stored(JOB).verification()).isEmpty();
  }

  @Test
  void a_stopped_job_becomes_overdue_unless_its_whole_stack_is_stopped() {
    deploy("cron=0 */6 * * *", "cron.verify=@weekly");
    backUp();
    Instant overdue = age().overdueAt().orElseThrow();
    assertThat(Duration.between(world.now().wallClock(), overdue).toHours()).isBetween(6L, 12L);
    turn(StackSwitch.STOP);
    assertThat(age().overdueAt()).isEmpty();
    assertThat(age().verificationOverdueAt()).isEmpty();
    turn(StackSwitch.START, "shop_web");
    assertThat(age().overdueAt()).contains(overdue);
    assertThat(age().verificationOverdueAt()).isPresent();
  }

  @Test
  void a_suspended_job_becomes_overdue_but_not_one_that_never_had_a_schedule() {
    deploy("cron=manual");
    turn(StackSwitch.STOP, JOB);
    assertThat(age().overdueAt()).isEmpty();
    turn(StackSwitch.START, JOB);
    deploy("cron=@daily");
    Instant overdue = age().overdueAt().orElseThrow();
    deploy("cron=manual");
    assertThat(age().overdueAt()).contains(overdue);
  }
}
