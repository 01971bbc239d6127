package dev.waggle.agent.core.node;

import static dev.waggle.agent.core.TestTasks.THEN;
import static dev.waggle.agent.core.TestTasks.assigned;
import static dev.waggle.agent.core.TestTasks.fence;
import static dev.waggle.agent.core.TestTasks.id;
import static dev.waggle.agent.core.TestTasks.local;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentChange;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage.NodesGone;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.TaskStatusUpdate;
import dev.waggle.protocol.data.DataGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeTasksTest {
  private static final ContainerView CREATED = ContainerView.created("c1");
  private static final ContainerView RUNNING = ContainerView.running("c1", 42);
  private static final NodeId OTHER = new NodeId("o".repeat(25));
  private static final NodeId THIRD = new NodeId("g".repeat(25));

  private long millis = 1_000;
  private NodeTasks node = new NodeTasks(Optional.empty(), List.of());

  private Tick now() {
    return new Tick(millis, THEN.plusMillis(millis));
  }

  private List<Effect> set(AssignedTask... tasks) {
    return node.assign(
        new AssignmentSet(fence(1, 5), 1, List.of(tasks), List.of(), List.of(), Optional.empty()),
        now());
  }

  private List<Effect> finish(TaskAction action, StepOutcome outcome) {
    return node.onOutcome(id(1), action, outcome, now());
  }

  private static List<TaskAction> begun(List<Effect> effects) {
    List<TaskAction> actions = new ArrayList<>();
    for (Effect effect : effects) {
      if (effect instanceof Effect.Begin begin) {
        actions.add(begin.action());
      }
    }
    return actions;
  }

  private TaskStatus status() {
    return node.tasks().get(id(1)).status();
  }

  /** Brings task 1 to RUNNING. */
  private void run() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    finish(new TaskAction.Prepare(), StepOutcome.done(CREATED));
    finish(new TaskAction.Start(), StepOutcome.done(RUNNING));
  }

  @Test
  void a_task_goes_from_assigned_to_running_one_action_at_a_time() {
    assertThat(begun(set(assigned(1, TaskState.RUNNING)))).containsExactly(new TaskAction.Accept());
    assertThat(begun(finish(new TaskAction.Accept(), StepOutcome.done())))
        .containsExactly(new TaskAction.Prepare());
    assertThat(begun(finish(new TaskAction.Prepare(), StepOutcome.done(CREATED))))
        .containsExactly(new TaskAction.Start());
    assertThat(begun(finish(new TaskAction.Start(), StepOutcome.done(RUNNING))))
        .as("what a start shows is as good as another look")
        .isEmpty();
    assertThat(status().state()).isEqualTo(TaskState.RUNNING);
    assertThat(status().message()).contains("started");
    assertThat(status().containerStatus()).contains(new ContainerStatus("c1", 42, 0));
  }

  @Test
  void an_evicted_task_whose_file_is_lost_has_ended_only_after_its_stop() {
    AssignedTask told = assigned(1, TaskState.SHUTDOWN);
    TaskStatus evicted = told.task().status().withState(TaskState.REJECTED);
    assertThat(begun(set(told.withTask(told.task().withStatus(evicted)))))
        .containsExactly(new TaskAction.Stop());
    node.sessionStarted();
    assertThat(node.outbox().batch(10)).noneMatch(update -> update.status().state().isTerminal());

    finish(new TaskAction.Stop(), StepOutcome.done(ContainerView.exited("c1", 0)));
    assertThat(status().state()).isEqualTo(TaskState.SHUTDOWN);
  }

  @Test
  void what_a_task_passes_through_waits_for_company_and_what_it_comes_to_does_not() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    assertThat(node.outbox().dueMillis()).hasValue(1_000 + TaskRunner.BATCH_MILLIS);
    millis += 10;
    finish(new TaskAction.Prepare(), StepOutcome.done(CREATED));
    assertThat(node.outbox().dueMillis()).hasValue(1_000 + TaskRunner.BATCH_MILLIS);
    millis += 10;
    finish(new TaskAction.Start(), StepOutcome.done(RUNNING));
    assertThat(node.outbox().dueMillis()).hasValue(millis);
    assertThat(node.outbox().batch(10)).containsExactly(new TaskStatusUpdate(id(1), status()));
  }

  @Test
  void a_changed_guard_reaches_a_task_that_is_preparing() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    AssignedTask guarded =
        assigned(1, TaskState.RUNNING)
            .withData(Optional.of(new DataGuard(List.of(), List.of("db"), false, false)));
    assertThat(set(guarded)).contains(new Effect.Cancel(id(1)));
    assertThat(finish(new TaskAction.Prepare(), StepOutcome.temporary("interrupted")))
        .contains(
            new Effect.Begin(new LocalTask(guarded, status(), false), new TaskAction.Prepare()));
    assertThat(status().err()).isEmpty();
  }

  @Test
  void a_task_that_waits_for_its_health_check_shows_its_volumes_and_no_old_error() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    finish(new TaskAction.Prepare(), StepOutcome.done(CREATED));
    finish(new TaskAction.Start(), StepOutcome.temporary("Compose still writes"));
    millis += TaskRunner.RETRY_MILLIS;
    node.tick(now());
    finish(
        new TaskAction.Start(),
        StepOutcome.done(
            RUNNING.withHealth(ContainerView.Health.STARTING).withVolumes(List.of("v"))));
    assertThat(status().state()).isEqualTo(TaskState.STARTING);
    assertThat(status().err()).isEmpty();
    assertThat(reportedVolumes()).containsExactly("v");

    node.onInspected(id(1), Optional.of(ContainerView.exited("c1", 1)), now());
    assertThat(reportedVolumes()).containsExactly("v");
  }

  @Test
  void a_task_from_before_an_upgrade_reports_its_volumes_once() {
    run();
    node = new NodeTasks(Optional.empty(), node.tasks().values());
    node.tick(now());
    ContainerView shown = RUNNING.withVolumes(List.of("v", "not\nplain", "long".repeat(2_000)));
    finish(new TaskAction.Await(), StepOutcome.done(shown));
    assertThat(reportedVolumes()).containsExactly("v");
    assertThat(EngineJson.api().toJson(status())).doesNotContain("plain");

    node.outbox().acknowledge(node.outbox().batch(1));
    set(assigned(1, TaskState.RUNNING));
    node.onInspected(id(1), Optional.of(shown), now());
    assertThat(node.outbox().batch(1)).isEmpty();
  }

  private List<String> reportedVolumes() {
    TaskStatus kept = ReportLimits.status(node.outbox().batch(1).getFirst().status(), 0);
    return assigned(1, TaskState.RUNNING).task().withStatus(kept).anonymousVolumes();
  }

  @Test
  void where_a_task_rests_is_told_at_once() {
    set(assigned(1, TaskState.READY));
    finish(new TaskAction.Accept(), StepOutcome.done());
    millis += 10;
    finish(new TaskAction.Prepare(), StepOutcome.done(CREATED));
    assertThat(status().state()).isEqualTo(TaskState.READY);
    assertThat(node.outbox().dueMillis()).hasValue(millis);
  }

  @Test
  void what_was_reached_is_stored_before_the_next_action_is_begun() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    List<Effect> effects = finish(new TaskAction.Prepare(), StepOutcome.done(CREATED));
    int begin = effects.indexOf(new Effect.Begin(node.tasks().get(id(1)), new TaskAction.Start()));
    int store = effects.lastIndexOf(new Effect.Store(node.tasks().get(id(1))));
    assertThat(store).isNotNegative().isLessThan(begin);
    assertThat(status().state()).isEqualTo(TaskState.STARTING);
  }

  @Test
  void a_fatal_error_before_starting_rejects_and_keeps_the_last_message() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    finish(new TaskAction.Prepare(), StepOutcome.fatal("No such image: alpine:latest"));
    assertThat(status().state()).isEqualTo(TaskState.REJECTED);
    assertThat(status().message()).contains("preparing");
    assertThat(status().err()).contains("No such image: alpine:latest");
    assertThat(status().containerStatus()).contains(new ContainerStatus("", 0, 0));
  }

  @Test
  void a_pull_shows_its_progress_and_its_trouble_until_it_ends() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    TaskStatus before = status();
    millis += 5_000;
    var progress = new StepOutcome.Progress("half", Optional.of("stalled"));
    assertThat(begun(finish(new TaskAction.Prepare(), progress))).isEmpty();
    assertThat(status()).isEqualTo(before.withMessage("half").withErr("stalled"));
    assertThat(begun(finish(new TaskAction.Prepare(), StepOutcome.done(CREATED))))
        .containsExactly(new TaskAction.Start());
    assertThat(status().err()).isEmpty();
  }

  @Test
  void a_container_that_was_pruned_before_its_start_is_created_again() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    finish(new TaskAction.Prepare(), StepOutcome.done(CREATED));
    assertThat(begun(finish(new TaskAction.Start(), StepOutcome.done())))
        .containsExactly(new TaskAction.Prepare());
    assertThat(begun(finish(new TaskAction.Prepare(), StepOutcome.done(CREATED.withId("c2")))))
        .containsExactly(new TaskAction.Start());
    assertThat(status().state()).isEqualTo(TaskState.STARTING);
    assertThat(status().containerStatus()).contains(new ContainerStatus("c2", 0, 0));
  }

  @ParameterizedTest
  @CsvSource({"READY, STARTING", "STARTING, FAILED"})
  void after_a_restart_of_the_node_only_what_cannot_have_run_is_created_again(
      TaskState kept, TaskState then) {
    node = new NodeTasks(Optional.empty(), List.of(TestTasks.local(1, TaskState.RUNNING, kept)));
    node.tick(now());
    set(assigned(1, TaskState.RUNNING));
    assertThat(begun(finish(new TaskAction.Await(), StepOutcome.done())))
        .isEqualTo(then == TaskState.FAILED ? List.of() : List.of(new TaskAction.Prepare()));
    assertThat(status().state()).isEqualTo(then);
  }

  @Test
  void a_container_that_has_run_is_not_created_again() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    finish(new TaskAction.Prepare(), StepOutcome.done(CREATED));
    finish(
        new TaskAction.Start(),
        StepOutcome.done(RUNNING.withHealth(ContainerView.Health.STARTING)));
    node.onInspected(id(1), Optional.empty(), now());
    finish(new TaskAction.Await(), StepOutcome.done());
    assertThat(status().state()).isEqualTo(TaskState.FAILED);
  }

  @Test
  void a_task_that_the_engine_cannot_run_at_all_is_rejected_at_once() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.fatal("process runtime needs a command"));
    assertThat(status().state()).isEqualTo(TaskState.REJECTED);
    assertThat(status().message()).contains("resolving controller failed");
  }

  @Test
  void a_fatal_error_of_the_start_fails() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    finish(new TaskAction.Prepare(), StepOutcome.done(CREATED));
    finish(new TaskAction.Start(), StepOutcome.fatal("starting container failed: no"));
    assertThat(status().state()).isEqualTo(TaskState.FAILED);
    assertThat(status().message()).contains("starting");
  }

  @Test
  void a_temporary_error_is_shown_and_tried_again_after_one_second() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    List<Effect> effects = finish(new TaskAction.Prepare(), StepOutcome.temporary("engine busy"));
    assertThat(begun(effects)).isEmpty();
    assertThat(status().state()).isEqualTo(TaskState.PREPARING);
    assertThat(status().err()).contains("engine busy");
    assertThat(node.nextWakeUp()).isEqualTo(OptionalLong.of(millis + 1_000));
    millis += 999;
    assertThat(begun(node.tick(now()))).isEmpty();
    millis += 1;
    assertThat(begun(node.tick(now()))).containsExactly(new TaskAction.Prepare());
    finish(new TaskAction.Prepare(), StepOutcome.done(CREATED));
    assertThat(status().err()).as("a success clears the error").isEmpty();
  }

  @Test
  void the_end_of_a_container_ends_its_task() {
    run();
    node.onInspected(id(1), Optional.of(ContainerView.exited("c1", 3)), now());
    assertThat(status().state()).isEqualTo(TaskState.FAILED);
    assertThat(status().err()).contains("task: non-zero exit (3)");
    assertThat(status().containerStatus()).contains(new ContainerStatus("c1", 0, 3));
  }

  @Test
  void what_runs_again_after_its_task_was_replaced_is_stopped_and_changes_no_status() {
    run();
    node.onInspected(id(1), Optional.of(ContainerView.exited("c1", 137)), now());
    TaskStatus failed = status();
    assertThat(begun(node.onInspected(id(1), Optional.of(RUNNING), now())))
        .as("nobody has replaced it yet")
        .isEmpty();
    assertThat(begun(set(assigned(1, TaskState.SHUTDOWN)))).containsExactly(new TaskAction.Stop());
    finish(new TaskAction.Stop(), StepOutcome.temporary("the engine is busy"));
    millis += 1_000;
    assertThat(begun(node.tick(now()))).containsExactly(new TaskAction.Stop());
    finish(new TaskAction.Stop(), StepOutcome.done(ContainerView.exited("c1", 0)));
    assertThat(status())
        .isEqualTo(failed)
        .extracting(TaskStatus::state)
        .isEqualTo(TaskState.FAILED);
    assertThat(begun(node.tick(now()))).isEmpty();
    assertThat(begun(node.onInspected(id(1), Optional.of(RUNNING), now())))
        .as("and once more")
        .containsExactly(new TaskAction.Stop());
  }

  @Test
  void an_order_to_stop_breaks_off_what_is_under_way() {
    set(assigned(1, TaskState.RUNNING));
    finish(new TaskAction.Accept(), StepOutcome.done());
    List<Effect> effects = set(assigned(1, TaskState.SHUTDOWN));
    assertThat(effects).contains(new Effect.Cancel(id(1)));
    assertThat(begun(effects)).as("one action at a time").isEmpty();
    List<Effect> broken = finish(new TaskAction.Prepare(), StepOutcome.temporary("interrupted"));
    assertThat(begun(broken)).containsExactly(new TaskAction.Stop());
    assertThat(status().err()).isEmpty();
    finish(new TaskAction.Stop(), StepOutcome.done());
    assertThat(status().state()).isEqualTo(TaskState.SHUTDOWN);
    assertThat(status().message()).contains("shutdown");
  }

  @Test
  void a_task_that_cannot_be_stopped_is_not_called_ended() {
    run();
    set(assigned(1, TaskState.SHUTDOWN));
    finish(new TaskAction.Stop(), StepOutcome.fatal("permission denied"));
    assertThat(status().state()).isEqualTo(TaskState.RUNNING);
    millis += 1_000;
    assertThat(begun(node.tick(now()))).containsExactly(new TaskAction.Stop());
  }

  @Test
  void a_task_that_is_not_in_the_complete_set_is_removed_and_forgotten() {
    run();
    assertThat(begun(set())).containsExactly(new TaskAction.Remove());
    List<Effect> effects = finish(new TaskAction.Remove(), StepOutcome.done());
    assertThat(effects).containsExactly(new Effect.Forget(id(1)));
    assertThat(node.tasks()).isEmpty();
    assertThat(node.outbox().dueMillis()).isEmpty();
  }

  @Test
  void a_node_is_not_ready_while_it_stops_what_a_new_epoch_does_not_know() {
    run();
    Fence restored = new Fence(fence(1, 5).swarm(), 7, 1, 1);
    node.assign(
        new AssignmentSet(restored, 1, List.of(), List.of(), List.of(), Optional.empty()), now());
    assertThat(node.whyNotReady()).isPresent();

    finish(new TaskAction.Remove(), StepOutcome.done());
    assertThat(node.whyNotReady()).isEmpty();
    node = new NodeTasks(Optional.empty(), List.of());
    run();
    set();
    assertThat(node.whyNotReady()).isEmpty();
  }

  @Test
  void a_task_with_data_waits_for_the_writers_that_a_new_epoch_does_not_know() {
    run();
    Fence restored = new Fence(fence(1, 5).swarm(), 7, 1, 1);
    List<AssignedTask> next =
        List.of(writing("rows", assigned(2, TaskState.RUNNING)), assigned(3, TaskState.RUNNING));
    node.assign(
        new AssignmentSet(restored, 1, next, List.of(), List.of(), Optional.empty()), now());

    assertOnlyTask2WaitsForRemovalOfTask1();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void after_a_restart_a_task_still_waits_for_a_withdrawn_writer_of_its_data(boolean wasStored) {
    LocalTask running = local(1, TaskState.RUNNING, TaskState.RUNNING);
    LocalTask writer =
        running.withAssigned(writing("rows", running.assigned())).withWithdrawn(wasStored);
    node = new NodeTasks(Optional.of(fence(1, 5)), List.of(writer));
    node.tick(now());
    set(
        writing("rows", assigned(2, TaskState.RUNNING)),
        writing("uploads", assigned(3, TaskState.RUNNING)));
    finish(new TaskAction.Await(), StepOutcome.done(RUNNING));

    assertOnlyTask2WaitsForRemovalOfTask1();
  }

  private void assertOnlyTask2WaitsForRemovalOfTask1() {
    assertThat(begun(node.onOutcome(id(2), new TaskAction.Accept(), StepOutcome.done(), now())))
        .isEmpty();
    assertThat(begun(node.onOutcome(id(3), new TaskAction.Accept(), StepOutcome.done(), now())))
        .containsExactly(new TaskAction.Prepare());
    assertThat(begun(finish(new TaskAction.Remove(), StepOutcome.done())))
        .containsExactly(new TaskAction.Prepare());
  }

  private static AssignedTask writing(String data, AssignedTask task) {
    return task.withData(Optional.of(new DataGuard(List.of(data), List.of(), false, false)));
  }

  @Test
  void after_a_restart_nothing_is_stopped_or_started_until_a_complete_set_has_come() {
    LocalTask running = local(1, TaskState.RUNNING, TaskState.RUNNING);
    LocalTask ready = local(2, TaskState.RUNNING, TaskState.READY);
    node = new NodeTasks(Optional.of(fence(1, 5)), List.of(running, ready));
    List<Effect> effects = new ArrayList<>(node.tick(now()));
    node.sessionStarted();
    effects.addAll(finish(new TaskAction.Await(), StepOutcome.done(RUNNING)));
    effects.addAll(
        node.assign(
            new AssignmentChange(
                fence(1, 6),
                1,
                List.of(),
                List.of(id(1)),
                List.of(),
                List.of(),
                List.of(),
                List.of()),
            now()));
    assertThat(begun(effects)).containsExactly(new TaskAction.Await());
    List<Effect> complete = set(running.assigned(), ready.assigned());
    assertThat(begun(complete)).containsExactly(new TaskAction.Await());
    List<Effect> checked =
        node.onOutcome(id(2), new TaskAction.Await(), StepOutcome.done(CREATED), now());
    assertThat(begun(checked)).containsExactly(new TaskAction.Start());
  }

  @Test
  void a_process_that_died_while_preparing_prepares_again_when_told_the_credentials() {
    AssignedTask kept = assigned(1, TaskState.RUNNING);
    AssignedTask told =
        new AssignedTask(kept.task(), kept.serviceName(), kept.ports(), Optional.of("secret"));
    node =
        new NodeTasks(
            Optional.empty(),
            List.of(local(1, TaskState.RUNNING, TaskState.PREPARING).withAssigned(kept)));
    assertThat(begun(node.tick(now()))).isEmpty();
    node.sessionStarted();
    assertThat(begun(set(told))).containsExactly(new TaskAction.Prepare());
    assertThat(node.task(id(1)).orElseThrow().assigned().registryAuth()).contains("secret");
  }

  @Test
  void a_container_that_seems_gone_is_looked_for_before_that_is_believed() {
    run();
    assertThat(begun(node.onInspected(id(1), Optional.empty(), now())))
        .containsExactly(new TaskAction.Await());
    assertThat(status().state()).isEqualTo(TaskState.RUNNING);
    finish(new TaskAction.Await(), StepOutcome.done());
    assertThat(status().state()).isEqualTo(TaskState.FAILED);
  }

  @Test
  void a_message_from_an_old_leader_changes_nothing_and_is_told_in_the_heartbeat() {
    run();
    AssignmentSet old =
        new AssignmentSet(fence(0, 9), 1, List.of(), List.of(), List.of(), Optional.empty());
    assertThat(node.assign(old, now())).isEmpty();
    assertThat(node.refusingFence()).contains(fence(1, 5));
    set(assigned(1, TaskState.RUNNING));
    assertThat(node.refusingFence()).isEmpty();
  }

  @Test
  void a_new_session_reports_every_task_again() {
    run();
    node.outbox().acknowledge(node.outbox().batch(10));
    node.sessionStarted();
    assertThat(node.outbox().batch(10)).containsExactly(new TaskStatusUpdate(id(1), status()));
  }

  @Test
  void strays_are_removed_only_after_a_complete_set() {
    assertThat(node.onListed(Set.of(id(1), id(9)))).isEmpty();
    assertThat(set(assigned(1, TaskState.RUNNING))).contains(new Effect.RemoveStray(id(9)));
    assertThat(set(assigned(1, TaskState.RUNNING))).noneMatch(Effect.RemoveStray.class::isInstance);
  }

  @Test
  void a_node_that_left_removes_everything_and_forgets_the_swarm() {
    run();
    List<Effect> effects = node.onSwarmLeft(now());
    assertThat(begun(effects)).containsExactly(new TaskAction.Remove());
    assertThat(effects).contains(new Effect.StoreFence(Optional.empty()));
    assertThat(node.work().highest()).isEmpty();
  }

  @Test
  void what_the_managers_no_longer_name_is_told_to_none_of_them() {
    run();
    node.onSwarmLeft(now());
    node.outbox().acknowledge(node.outbox().batch(10));
    node.sessionStarted();
    finish(new TaskAction.Remove(), StepOutcome.temporary("it is slow to stop"));
    assertThat(node.tasks()).containsKey(id(1));
    assertThat(node.outbox().batch(10)).isEmpty();
  }

  @Test
  void a_task_of_a_former_self_that_is_still_being_stopped_is_no_orphan() {
    run();
    node.onSwarmLeft(now());
    Map<NodeId, Set<TaskId>> former = Map.of(OTHER, Set.of(id(1), id(2)));
    node.onOtherNodesListed(former);
    assertThat(node.onNodesGone(new NodesGone(fence(1, 6), List.of(OTHER))))
        .as("it has its own time to stop")
        .containsExactly(new Effect.RemoveOrphan(OTHER, id(2)));
    assertThat(node.onOtherNodesListed(former))
        .containsExactly(new Effect.RemoveOrphan(OTHER, id(2)));
  }

  @Test
  void what_other_nodes_have_on_the_engine_is_left_alone_until_their_node_is_gone() {
    set(assigned(1, TaskState.RUNNING));
    assertThat(node.onOtherNodesListed(Map.of(OTHER, Set.of(id(7)), THIRD, Set.of(id(8)))))
        .isEmpty();
    assertThat(node.otherNodes()).containsExactly(THIRD, OTHER);
    assertThat(node.onNodesGone(new NodesGone(fence(1, 6), List.of(OTHER))))
        .containsExactly(new Effect.RemoveOrphan(OTHER, id(7)));
    assertThat(node.onOtherNodesListed(Map.of(OTHER, Set.of(id(7)), THIRD, Set.of(id(8)))))
        .as("it was not removed then")
        .containsExactly(new Effect.RemoveOrphan(OTHER, id(7)));
  }

  @Test
  void that_a_node_is_gone_is_not_believed_of_an_older_or_another_swarm() {
    set(assigned(1, TaskState.RUNNING));
    node.onOtherNodesListed(Map.of(OTHER, Set.of(id(7))));
    assertThat(node.onNodesGone(new NodesGone(fence(1, 4), List.of(OTHER)))).isEmpty();
    Fence elsewhere = new Fence(new ClusterId("e".repeat(25)), 9, 9, 9);
    assertThat(node.onNodesGone(new NodesGone(elsewhere, List.of(OTHER)))).isEmpty();
  }

  @Test
  void who_is_gone_from_one_swarm_may_be_part_of_the_next() {
    set(assigned(1, TaskState.RUNNING));
    node.onNodesGone(new NodesGone(fence(1, 6), List.of(OTHER)));
    node.onSwarmLeft(now());
    assertThat(node.onOtherNodesListed(Map.of(OTHER, Set.of(id(7))))).isEmpty();
  }

  /** The managers of the node's own epoch may only be partitioned, and still have a leader. */
  @Test
  void another_epoch_is_followed_after_a_minute_in_which_it_alone_had_a_leader() {
    assertThat(node.requiredEpoch(now())).as("a new node").isEmpty();
    set(assigned(1, TaskState.RUNNING));
    node.refusedByLaterEpoch(now());
    millis += 59_000;
    node.refusedByLaterEpoch(now());
    assertThat(node.requiredEpoch(now())).hasValue(fence(1, 5).epoch());
    node.onLeaderMessage();
    node.refusedByLaterEpoch(now());
    millis += 59_000;
    assertThat(node.requiredEpoch(now())).hasValue(fence(1, 5).epoch());

    node.sessionStarted();
    node.onLeaderMessage(); // a leader that has sent nothing yet may be of any epoch
    millis += 1_000;
    assertThat(node.requiredEpoch(now())).isEmpty();
  }

  /** With its network or its engine down, the node has not yet contacted any manager. */
  @Test
  void a_node_that_reached_nobody_looks_for_its_own_leader_first() {
    node = new NodeTasks(Optional.of(fence(1, 5)), List.of());
    node.tick(now());
    millis += 600_000;
    assertThat(node.requiredEpoch(now())).hasValue(fence(1, 5).epoch());

    node.refusedByLaterEpoch(now());
    assertThat(node.requiredEpoch(now())).isPresent();
    millis += 60_000;
    assertThat(node.requiredEpoch(now())).isEmpty();
  }

  @Test
  void a_pull_that_fails_with_replaced_credentials_is_tried_once_with_the_new_ones() {
    set(assigned(1, TaskState.RUNNING).withRegistryAuth(Optional.of("old")));
    finish(new TaskAction.Accept(), StepOutcome.done());
    assertThat(set(assigned(1, TaskState.RUNNING).withRegistryAuth(Optional.of("new"))))
        .noneMatch(Effect.Cancel.class::isInstance);
    assertThat(begun(finish(new TaskAction.Prepare(), StepOutcome.fatal("denied"))))
        .containsExactly(new TaskAction.Prepare());
    finish(new TaskAction.Prepare(), StepOutcome.fatal("denied"));
    assertThat(status().state()).isEqualTo(TaskState.REJECTED);
  }
}
