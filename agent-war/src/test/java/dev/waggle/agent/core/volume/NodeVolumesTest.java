package dev.waggle.agent.core.volume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.session.Handover;
import dev.waggle.agent.core.session.StatusReporter;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.object.volume.VolumeAttachment;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.volume.VolumeSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOrder.Action;
import dev.waggle.protocol.volume.VolumeOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeVolumesTest {
  private static final VolumeOrder.Subject DATA =
      new VolumeOrder.Subject(
          new VolumeId("v".repeat(25)),
          "data",
          "p",
          Optional.of(EngineJson.api().fromJson("{}", VolumeSpec.class)),
          Map.of(),
          Map.of(),
          "id",
          Map.of());
  private static final AssignedWork WORK =
      new AssignedWork(
          Optional.of(TestTasks.fence(2, 1)),
          OptionalLong.of(1),
          true,
          new TreeMap<>(),
          Map.of(),
          Map.of());
  private final Map<TaskId, LocalTask> tasks = new TreeMap<>();
  private NodeVolumes volumes = new NodeVolumes(List.of());

  @Test
  void only_the_holder_gets_a_mount_and_only_after_its_note_is_saved() {
    AssignedTask holder = task(1, TaskState.PREPARING);
    AssignedTask other = task(2, TaskState.PREPARING);
    order(2, Action.MOUNT);
    assertThat(calls(0)).isEmpty();
    volumes.markSaved();
    assertThat(calls(0)).containsExactly(Action.MOUNT);
    assertThat(volumes.mounts().waitReason(holder, new TaskAction.Start())).isEmpty();
    assertThat(volumes.mounts().waitReason(other, new TaskAction.Start()))
        .contains("waiting for volume data");
    assertThat(calls(0)).isEmpty();
    volumes.onEngineDown();
    assertThat(calls(0)).containsExactly(Action.MOUNT);
  }

  @Test
  void a_task_that_may_run_keeps_its_volume() {
    for (Action action : List.of(Action.CONFIRM, Action.UNMOUNT)) {
      task(1, TaskState.RUNNING);
      order(2, action);
      assertThat(calls(0)).isEmpty();
      task(1, TaskState.SHUTDOWN);
      assertThat(calls(0)).containsExactly(action);
      assertThat(calls(0)).isEmpty();
      assertThat(volumes.outcomes()).hasSize(1);
    }
  }

  @Test
  void a_forgotten_volume_is_unmounted_once_the_present_leader_has_spoken() {
    volumes = new NodeVolumes(List.of(DATA));
    order(1);
    assertThat(calls(0)).isEmpty();
    order(2);
    assertThat(calls(0)).containsExactly(Action.UNMOUNT);
    assertThat(volumes.mountRecords()).isEmpty();
  }

  @Test
  void a_controller_that_stood_still_needs_a_fresh_order() {
    order(2, Action.ATTACH);
    assertThat(calls(60_000)).isEmpty();
    volumes.onMessage(new ManagerMessage.KeepAlive(0), WORK, 60_000);
    assertThat(calls(60_000)).isEmpty();
    volumes.sessionStarted(0);
    assertThat(calls(0)).isEmpty();
    order(2, Action.ATTACH);
    assertThat(calls(0)).containsExactly(Action.ATTACH);
  }

  @Test
  void a_task_that_has_waited_gets_a_fresh_mount_before_it_starts() {
    task(1, TaskState.PREPARING);
    order(2, Action.MOUNT);
    volumes.markSaved();
    assertThat(calls(0)).containsExactly(Action.MOUNT);
    assertThat(calls(60_000)).isEmpty();
    AssignedTask task = task(1, TaskState.STARTING);
    assertThat(volumes.mounts().waitReason(task, new TaskAction.Start())).isPresent();
    assertThat(calls(60_000)).containsExactly(Action.MOUNT);
    assertThat(calls(120_000)).isEmpty();
    assertThat(volumes.mounts().waitReason(task, new TaskAction.Start())).isEmpty();
  }

  @Test
  void a_forgotten_volume_is_unmounted_before_its_storage_is_mounted_again() {
    volumes =
        new NodeVolumes(
            List.of(
                new VolumeOrder.Subject(
                    new VolumeId("o".repeat(25)),
                    "data",
                    "p",
                    Optional.empty(),
                    Map.of(),
                    Map.of(),
                    "id",
                    Map.of())));
    AssignedTask task = task(1, TaskState.PREPARING);
    order(2, Action.MOUNT);
    volumes.markSaved();
    List<VolumeCall> first = volumes.next(tasks, true, 0);
    assertThat(first).map(call -> call.order().action()).containsExactly(Action.UNMOUNT);
    volumes.onResult(
        first.getFirst(),
        new VolumeCall.Result(VolumeOutcome.failed(first.getFirst().order(), "busy")),
        0);
    assertThat(volumes.mounts().waitReason(task, new TaskAction.Start()).orElseThrow())
        .endsWith("must be unmounted first: busy");
    assertThat(calls(1_000)).containsExactly(Action.UNMOUNT);
    assertThat(calls(1_000)).containsExactly(Action.MOUNT);
  }

  @Test
  void a_machine_that_shuts_down_waits_until_the_leader_knows_of_the_unmount() {
    Handover handover = new Handover(0);
    NodeTasks none = new NodeTasks(Optional.empty(), List.of());
    LongFunction<Optional<Handover.End>> at =
        now -> handover.step(none, volumes, new StatusReporter(), NetworkTable.EMPTY, true, now);

    order(2, Action.UNMOUNT);
    assertThat(at.apply(30_000)).isEmpty();
    order(2);
    assertThat(at.apply(60_000)).isPresent();
  }

  private void order(long term, Action... actions) {
    volumes.onMessage(
        new ManagerMessage.Volumes(
            TestTasks.fence(term, 1),
            Stream.of(actions)
                .map(action ->
                    new VolumeOrder(
                        action.name(),
                        action,
                        DATA,
                        "n",
                        Map.of(),
                        Optional.of(TestTasks.id(1)),
                        Optional.empty()))
                .toList(),
            Map.of()),
        WORK,
        0);
  }

  private List<Action> calls(long now) {
    List<VolumeCall> all = volumes.next(tasks, true, now);
    all.forEach(call ->
        volumes.onResult(
            call,
            new VolumeCall.Result(VolumeOutcome.done(call.order()), Optional.of("/host")),
            now));
    return all.stream().map(call -> call.order().action()).toList();
  }

  private AssignedTask task(int number, TaskState state) {
    AssignedTask plain =
        TestTasks.assigned(
            number,
            TaskState.RUNNING,
            EngineJson.api()
                .fromJson("{\"Mounts\":[{\"Type\":\"cluster\"}]}", ContainerSpec.class));
    AssignedTask task =
        plain.withTask(
            plain
                .task()
                .withVolumes(
                    Optional.of(
                        List.of(
                            new VolumeAttachment(
                                Optional.of(DATA.id().value()),
                                Optional.empty(),
                                Optional.empty())))));
    tasks.put(task.id(), TestTasks.local(number, TaskState.RUNNING, state).withAssigned(task));
    return task;
  }
}
