package dev.waggle.agent.core.task;

import static dev.waggle.agent.core.TestTasks.local;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TaskStepperTest {
  private static final EngineView FREE = EngineView.UNKNOWN.allowedToStart(true);
  private static final ContainerView CREATED = ContainerView.created("c1");
  private static final ContainerView RUNNING = ContainerView.running("c1", 42);
  private static final ContainerView FAILING =
      RUNNING
          .withHealth(Health.UNHEALTHY)
          .withFailedCheck(Optional.of("the health check exited with 1"));

  private static TaskAction next(TaskState desired, TaskState own, EngineView engine) {
    return TaskStepper.next(local(1, desired, own), engine);
  }

  private static EngineView showing(ContainerView container) {
    return FREE.updated(Optional.of(container));
  }

  @ParameterizedTest
  @EnumSource(names = {"ASSIGNED", "PREPARING", "READY", "STARTING", "RUNNING"})
  void a_task_to_shut_down_is_stopped_from_every_state_that_is_not_final(TaskState own) {
    assertThat(next(TaskState.SHUTDOWN, own, FREE)).isEqualTo(new TaskAction.Stop());
    assertThat(next(TaskState.REMOVE, own, FREE)).isEqualTo(new TaskAction.Stop());
  }

  @ParameterizedTest
  @EnumSource(names = {"COMPLETE", "SHUTDOWN", "FAILED", "REJECTED", "ORPHANED"})
  void a_final_state_is_left_by_no_desired_state(TaskState own) {
    List<TaskState> desiredStates =
        List.of(TaskState.READY, TaskState.RUNNING, TaskState.COMPLETE, TaskState.REMOVE);
    assertThat(desiredStates)
        .allMatch(wanted -> next(wanted, own, FREE) instanceof TaskAction.Nothing);
  }

  @ParameterizedTest
  @EnumSource(names = {"COMPLETE", "SHUTDOWN", "FAILED", "REJECTED"})
  void a_container_that_somebody_started_again_is_stopped_once_its_task_is_given_up(TaskState own) {
    EngineView again = showing(ContainerView.exited("c1", 137)).updated(Optional.of(RUNNING));
    assertThat(next(TaskState.RUNNING, own, again)).isEqualTo(new TaskAction.Nothing());
    assertThat(next(TaskState.SHUTDOWN, own, again)).isEqualTo(new TaskAction.Stop());
    assertThat(next(TaskState.SHUTDOWN, own, showing(RUNNING)))
        .as("after a restart of the node")
        .isEqualTo(new TaskAction.Stop());
    EngineView stopped = again.updated(Optional.of(ContainerView.exited("c1", 137)));
    assertThat(next(TaskState.SHUTDOWN, own, stopped)).isEqualTo(new TaskAction.Nothing());
  }

  @Test
  void a_task_that_the_leader_may_keep_is_reported_once_as_unhealthy_and_recovers() {
    LocalTask healthy = keepable();
    LocalTask sick = after(healthy, FAILING);

    assertThat(sick.status().isUnhealthy()).isTrue();
    assertThat(sick.status().err()).contains("unhealthy: the health check exited with 1");
    assertThat(sick.status().timestamp()).isEqualTo(healthy.status().timestamp());
    assertThat(TaskStepper.next(sick, showing(FAILING.withFailedCheck(Optional.of("other")))))
        .isEqualTo(new TaskAction.Await());

    TaskStatus again = after(sick, RUNNING.withHealth(Health.HEALTHY)).status();
    assertThat(again.isConfirmedRunning()).isTrue();
    assertThat(again.err()).isEmpty();
  }

  @Test
  void a_kept_task_is_stopped_and_fails_once_the_leader_withdraws_that_or_is_older() {
    LocalTask sick = after(keepable(), FAILING);
    LocalTask givenUp = sick.withAssigned(sick.assigned().withKeepsUnhealthy(Optional.empty()));

    assertThat(TaskStepper.next(givenUp, showing(FAILING))).isEqualTo(new TaskAction.Stop());
    TaskStatus end = after(givenUp, FAILING.withPhase(ContainerView.Phase.EXITED)).status();
    assertThat(end.state()).isEqualTo(TaskState.FAILED);
    assertThat(end.containerBookkeeping().unhealthy()).isEmpty();
  }

  @Test
  void a_kept_task_that_ends_with_its_machine_has_not_failed_by_itself() {
    ContainerView ended = FAILING.withPhase(ContainerView.Phase.EXITED).withStoppedByShutdown(true);

    assertThat(after(after(keepable(), FAILING), ended).status().err().orElseThrow())
        .endsWith(FrozenText.SHUT_DOWN.text());
  }

  @Test
  void a_task_that_starts_tells_whether_it_has_a_health_check() {
    LocalTask task = keepable();
    LocalTask starting = task.withStatus(task.status().withState(TaskState.STARTING));

    assertThat(List.of(RUNNING, RUNNING.withHealth(ContainerView.Health.HEALTHY)))
        .map(view -> after(starting, view).status().containerBookkeeping().checked())
        .containsExactly(Optional.empty(), Optional.of(true));
  }

  @Test
  void a_pause_and_its_end_are_each_reported_once() {
    LocalTask paused = after(keepable(), RUNNING.withPaused(true));

    assertThat(paused.status().isPaused()).isTrue();
    assertThat(paused.status().isConfirmedRunning()).isTrue();
    assertThat(TaskStepper.next(paused, showing(RUNNING.withPaused(true))))
        .isEqualTo(new TaskAction.Await());
    assertThat(after(paused, RUNNING).status().isPaused()).isFalse();
  }

  @Test
  void a_task_that_was_never_healthy_is_not_kept() {
    LocalTask task = keepable();

    assertThat(
            List.of(
                task.status().withState(TaskState.STARTING),
                task.status().withMessage(FrozenText.PROVISIONAL.text())))
        .allMatch(status ->
            TaskStepper.next(task.withStatus(status), showing(FAILING)) instanceof TaskAction.Stop);
  }

  private static LocalTask keepable() {
    LocalTask task = local(1, TaskState.RUNNING, TaskState.RUNNING);
    return task.withAssigned(task.assigned().withKeepsUnhealthy(Optional.of(true)));
  }

  private static LocalTask after(LocalTask task, ContainerView container) {
    EngineView engine = showing(container);
    TaskAction.Advance step = (TaskAction.Advance) TaskStepper.next(task, engine);
    return task.withStatus(TaskProgress.advanced(task.status(), step, engine, Instant.MAX));
  }

  @Test
  void a_task_desired_ready_is_prepared_and_not_started() {
    assertThat(next(TaskState.READY, TaskState.ASSIGNED, FREE)).isEqualTo(new TaskAction.Accept());
    assertThat(next(TaskState.READY, TaskState.ACCEPTED, FREE))
        .isEqualTo(TaskAction.Advance.to(TaskState.PREPARING, "preparing"));
    assertThat(next(TaskState.READY, TaskState.PREPARING, FREE))
        .isEqualTo(new TaskAction.Prepare());
    assertThat(next(TaskState.READY, TaskState.READY, showing(CREATED)))
        .isEqualTo(new TaskAction.Nothing());
  }

  @Test
  void a_task_desired_running_is_started_once_ready() {
    assertThat(next(TaskState.RUNNING, TaskState.READY, FREE))
        .isEqualTo(TaskAction.Advance.to(TaskState.STARTING, "starting"));
    assertThat(next(TaskState.RUNNING, TaskState.STARTING, showing(CREATED)))
        .isEqualTo(new TaskAction.Start());
    assertThat(next(TaskState.RUNNING, TaskState.STARTING, showing(RUNNING)))
        .isEqualTo(TaskAction.Advance.to(TaskState.RUNNING, "started"));
  }

  @Test
  void nothing_is_started_before_a_complete_set_has_come_in_this_life() {
    EngineView held = showing(CREATED).allowedToStart(false);
    assertThat(next(TaskState.RUNNING, TaskState.PREPARING, held))
        .as("the credentials come with the set")
        .isEqualTo(new TaskAction.Nothing());
    assertThat(next(TaskState.RUNNING, TaskState.READY, held)).isEqualTo(new TaskAction.Nothing());
    assertThat(next(TaskState.RUNNING, TaskState.STARTING, held))
        .isEqualTo(new TaskAction.Nothing());
  }

  @Test
  void what_runs_already_is_taken_over_without_a_complete_set() {
    EngineView held = showing(RUNNING).allowedToStart(false);
    assertThat(next(TaskState.RUNNING, TaskState.STARTING, EngineView.UNKNOWN))
        .isEqualTo(new TaskAction.Await());
    assertThat(next(TaskState.RUNNING, TaskState.STARTING, held))
        .isEqualTo(TaskAction.Advance.to(TaskState.RUNNING, "started"));
    assertThat(next(TaskState.RUNNING, TaskState.RUNNING, EngineView.UNKNOWN))
        .isEqualTo(new TaskAction.Await());
  }

  @Test
  void a_health_checked_task_runs_only_once_healthy() {
    assertThat(
            next(
                TaskState.RUNNING,
                TaskState.STARTING,
                showing(RUNNING.withHealth(Health.STARTING))))
        .isEqualTo(new TaskAction.Await());
    assertThat(
            next(
                TaskState.RUNNING, TaskState.STARTING, showing(RUNNING.withHealth(Health.HEALTHY))))
        .isEqualTo(TaskAction.Advance.to(TaskState.RUNNING, "started"));
  }

  @Test
  void an_unhealthy_container_is_stopped_and_its_task_failed() {
    EngineView sick = showing(RUNNING.withHealth(Health.UNHEALTHY));
    assertThat(next(TaskState.RUNNING, TaskState.STARTING, sick)).isEqualTo(new TaskAction.Stop());
    assertThat(next(TaskState.RUNNING, TaskState.RUNNING, sick)).isEqualTo(new TaskAction.Stop());
    EngineView dead = sick.updated(Optional.of(ContainerView.exited("c1", 137)));
    assertThat(next(TaskState.RUNNING, TaskState.RUNNING, dead))
        .isEqualTo(
            TaskAction.Advance.failed(
                "task: non-zero exit (137): dockerexec: unhealthy container"));
    assertThat(next(TaskState.RUNNING, TaskState.STARTING, dead))
        .as("never healthy: it never ran")
        .isEqualTo(next(TaskState.RUNNING, TaskState.RUNNING, dead));
  }

  @Test
  void a_defective_container_is_stopped_and_its_task_failed_however_it_exits() {
    Optional<String> defect = Optional.of("it has lost its socket");
    for (TaskState own : List.of(TaskState.STARTING, TaskState.RUNNING)) {
      assertThat(next(TaskState.RUNNING, own, showing(RUNNING.withDefect(defect))))
          .isEqualTo(new TaskAction.Stop());
    }
    ContainerView stopped = ContainerView.exited("c1", 0).withDefect(defect);
    assertThat(next(TaskState.RUNNING, TaskState.RUNNING, showing(stopped)))
        .isEqualTo(TaskAction.Advance.failed("it has lost its socket"));
  }

  @Test
  void the_exit_code_decides_between_complete_and_failed() {
    assertThat(next(TaskState.RUNNING, TaskState.RUNNING, showing(ContainerView.exited("c1", 0))))
        .isEqualTo(TaskAction.Advance.to(TaskState.COMPLETE, "finished"));
    assertThat(next(TaskState.RUNNING, TaskState.RUNNING, showing(ContainerView.exited("c1", 3))))
        .isEqualTo(TaskAction.Advance.failed("task: non-zero exit (3)"));
    ContainerView killed = ContainerView.exited("c1", 137).withError(Optional.of("out of memory"));
    assertThat(next(TaskState.RUNNING, TaskState.RUNNING, showing(killed)))
        .isEqualTo(TaskAction.Advance.failed("task: non-zero exit (137): out of memory"));
  }

  @Test
  void a_container_that_is_gone_fails_its_task() {
    EngineView gone = FREE.updated(Optional.empty());
    for (TaskState own : List.of(TaskState.STARTING, TaskState.RUNNING)) {
      TaskAction action = next(TaskState.RUNNING, own, gone);
      assertThat(action).isInstanceOf(TaskAction.Advance.class);
      assertThat(((TaskAction.Advance) action).state()).isEqualTo(TaskState.FAILED);
    }
  }

  @Test
  void a_withdrawn_task_is_removed_whatever_its_state() {
    assertThat(Arrays.stream(TaskState.values()))
        .allMatch(own ->
            TaskStepper.next(local(1, TaskState.RUNNING, own).withWithdrawn(true), FREE)
                instanceof TaskAction.Remove);
  }

  @Test
  void what_was_seen_late_does_not_bring_an_earlier_phase_back() {
    EngineView view = showing(RUNNING).updated(Optional.of(CREATED));
    assertThat(view.container()).contains(RUNNING);
  }
}
