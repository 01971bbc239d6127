package dev.waggle.manager.core.deciders.restart;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.decided;
import static dev.waggle.manager.core.Clusters.draftOf;
import static dev.waggle.manager.core.Clusters.find;
import static dev.waggle.manager.core.Clusters.nextMillis;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskOn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.NodeFixture;
import dev.waggle.manager.core.TaskFixture;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import java.util.List;
import org.junit.jupiter.api.Test;

class DelayedStartTest {
  private static final long START = 5_000;
  private static final long LIMIT = 75_000;

  private static ClusterState slotWith(NodeFixture node, TaskFixture old) {
    return clusterWith(
        service("web"),
        node,
        node("n2"),
        old.named("old").on("n1"),
        task("web", 1)
            .named("next")
            .on("n2")
            .createdAt(1)
            .observed(TaskState.READY)
            .startingAt(START, LIMIT));
  }

  private static Draft decide(ClusterState state, long now) {
    return decided(new DelayedStart(), state, at(now));
  }

  private static TaskFixture stopping() {
    return task("web", 1).desired(TaskState.SHUTDOWN);
  }

  private static TaskFixture stopped() {
    return stopping().observed(TaskState.SHUTDOWN);
  }

  private static TaskState desired(Draft draft) {
    return find(draft.state(), "next").desiredState();
  }

  @Test
  void starts_when_the_delay_is_over_and_not_before() {
    ClusterState state = slotWith(node("n1"), stopped());
    assertThat(decide(state, START - 1).isUnchanged()).isTrue();
    assertThat(desired(decide(state, START))).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void a_started_task_waits_for_nothing_any_more() {
    Task started = find(decide(slotWith(node("n1"), stopped()), START).state(), "next");
    assertThat(started.bookkeeping().startAtMillis()).isEmpty();
    assertThat(started.bookkeeping().awaitUntilMillis()).isEmpty();
  }

  @Test
  void a_task_of_a_job_starts_to_complete() {
    ClusterState state =
        clusterWith(
            service("web").job(1, 1),
            node("n1"),
            task("web", 0).named("next").on("n1").run(0).startingAt(START, LIMIT));
    assertThat(desired(decide(state, START))).isEqualTo(TaskState.COMPLETE);
  }

  @Test
  void on_the_nodes_of_a_global_service_only_tasks_of_the_same_node_are_waited_for() {
    ClusterState state =
        clusterWith(
            service("web").global(),
            node("n1"),
            node("n2"),
            taskOn("web", "n1").named("old").desired(TaskState.SHUTDOWN),
            taskOn("web", "n1").named("next").createdAt(1).startingAt(START, LIMIT),
            taskOn("web", "n2").named("other").createdAt(1).startingAt(START, LIMIT));
    Draft draft = decide(state, START);
    assertThat(desired(draft)).isEqualTo(TaskState.READY);
    assertThat(find(draft.state(), "other").desiredState()).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void waits_while_an_earlier_task_of_the_slot_may_run() {
    assertThat(decide(slotWith(node("n1"), stopping()), LIMIT - 1).isUnchanged()).isTrue();
  }

  @Test
  void does_not_wait_for_a_node_that_is_down() {
    assertThat(desired(decide(slotWith(node("n1").down(), stopping()), START)))
        .isEqualTo(TaskState.RUNNING);
  }

  @Test
  void does_not_wait_for_a_node_that_is_gone() {
    assertThat(desired(decide(slotWith(node("n3"), stopping()), START)))
        .isEqualTo(TaskState.RUNNING);
  }

  /** A live node that is removed stops its tasks, but can no longer report their exits. */
  @Test
  void a_task_of_a_removed_node_is_given_the_time_to_stop() {
    long stopped = START + ContainerSpec.DEFAULT_STOP_GRACE_PERIOD.toMillis();
    TaskFixture orphan = stopping().observed(TaskState.ORPHANED).toldToStopAt(START);
    Draft postponed = decide(slotWith(node("n3"), orphan), START);
    assertThat(desired(postponed)).isEqualTo(TaskState.READY);
    assertThat(nextMillis(postponed.state(), START)).isEqualTo(stopped);
    assertThat(decide(postponed.state(), stopped - 1).isUnchanged()).isTrue();
    assertThat(desired(decide(postponed.state(), stopped))).isEqualTo(TaskState.RUNNING);
  }

  /** A database must not still be writing when its replacement starts. */
  @Test
  void a_task_of_a_node_that_has_left_is_given_the_time_to_stop() {
    long stopped = START + ContainerSpec.DEFAULT_STOP_GRACE_PERIOD.toMillis();
    NodeFixture leaver = node("n1").down().message(FrozenText.NODE_LEFT.text());
    Draft postponed = decide(slotWith(leaver, stopping().toldToStopAt(START)), START);
    assertThat(desired(postponed)).isEqualTo(TaskState.READY);
    assertThat(desired(decide(postponed.state(), stopped))).isEqualTo(TaskState.RUNNING);
  }

  /** Once the old task has exited, its replacement must not wait out the stop grace period. */
  @Test
  void a_successor_starts_when_the_evicted_task_has_ended() {
    TaskFixture evicted =
        stopping()
            .observed(TaskState.REJECTED)
            .message(FrozenText.EVICTED.text())
            .toldToStopAt(START);
    ClusterState stopping = decide(slotWith(node("n1"), evicted.reportedAt(START)), START).state();
    assertThat(find(stopping, "next").desiredState()).isEqualTo(TaskState.READY);

    Draft reported = draftOf(stopping);
    reported.put(RestartRule.confirmStop(find(stopping, "old"), START + 1_000));
    new DelayedStart().decide(reported, at(START + 1_000));
    assertThat(desired(reported)).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void an_evicted_container_is_awaited_beyond_its_grace_period_unless_its_node_is_down() {
    for (NodeFixture node : List.of(node("n1"), node("n1").down())) {
      Draft draft =
          draftOf(
              slotWith(
                  node,
                  stopping()
                      .observed(TaskState.REJECTED)
                      .message(FrozenText.EVICTED.text())
                      .toldToStopAt(START)));
      Task old = find(draft.state(), "old");
      draft.put(old.withStatus(old.status().withContainerStatus(new ContainerStatus("c", 7, 0))));
      new DelayedStart().decide(draft, at(START + 30_000));
      assertThat(desired(draft))
          .isEqualTo(
              NodeConditions.isLost(draft.state(), old.nodeId().orElseThrow())
                  ? TaskState.RUNNING
                  : TaskState.READY);
      new DelayedStart().decide(draft, at(LIMIT));
      assertThat(RestartRule.isStopUnconfirmed(find(draft.state(), "old"))).isTrue();
      assertThat(desired(draft)).isEqualTo(TaskState.RUNNING);
    }
  }

  @Test
  void waits_also_on_a_node_that_is_drained() {
    assertThat(decide(slotWith(node("n1").drained(), stopping()), START).isUnchanged()).isTrue();
  }

  @Test
  void at_the_limit_it_starts_and_the_slot_shows_why() {
    Draft draft = decide(slotWith(node("n1"), stopping()), LIMIT);
    assertThat(desired(draft)).isEqualTo(TaskState.RUNNING);
    assertThat(find(draft.state(), "old").status().err())
        .hasValueSatisfying(
            err -> assertThat(err).startsWith("did not report in time that it stopped: task next"));
  }

  /** A node that was Down when its task was replaced may be back, with a task that stops slowly. */
  @Test
  void at_the_limit_each_task_that_may_still_run_shows_why() {
    ClusterState state =
        clusterWith(
            service("web"),
            node("n1"),
            node("n2"),
            stopping().named("older").on("n1"),
            stopping().named("old").on("n2").createdAt(1),
            task("web", 1).named("next").on("n2").createdAt(2).startingAt(START, LIMIT));
    ClusterState after = decide(state, LIMIT).state();
    assertThat(List.of(find(after, "older"), find(after, "old")))
        .allSatisfy(old ->
            assertThat(old.status().err().orElse("")).contains("report in time that it stopped"));
  }

  @Test
  void a_task_that_has_ended_meanwhile_does_not_start() {
    ClusterState state =
        clusterWith(
            service("web"),
            node("n1"),
            task("web", 1).on("n1").observed(TaskState.REJECTED).startingAt(START, LIMIT));
    assertThat(decide(state, LIMIT).isUnchanged()).isTrue();
  }

  @Test
  void a_task_that_others_release_is_left_to_them() {
    ClusterState state =
        clusterWith(service("web"), node("n1"), task("web", 1).on("n1").desired(TaskState.READY));
    assertThat(decide(state, LIMIT).isUnchanged()).isTrue();
  }

  @Test
  void says_when_to_check_again() {
    ClusterState state = slotWith(node("n1"), stopping());
    assertThat(nextMillis(state, 0)).isEqualTo(START);
    assertThat(nextMillis(state, START)).isEqualTo(LIMIT);
    assertThat(nextMillis(state, LIMIT)).isEqualTo(Long.MAX_VALUE);
  }
}
