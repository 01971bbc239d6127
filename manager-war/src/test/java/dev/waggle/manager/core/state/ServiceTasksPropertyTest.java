package dev.waggle.manager.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ServiceTasksPropertyTest {
  private static final ServiceId WEB = Clusters.serviceId("web");
  private static final int FEW = 3;
  private static final List<TaskState> DESIRED =
      List.of(TaskState.READY, TaskState.RUNNING, TaskState.SHUTDOWN, TaskState.REMOVE);

  @Test
  void the_counts_are_those_of_the_tasks_after_any_change() {
    SplittableRandom random = new SplittableRandom(1);
    Draft draft = new Draft(ClusterState.empty());
    for (int step = 0; step < 2_000; step++) {
      int number = random.nextInt(8);
      Task task =
          Clusters.task(number == 0 ? "db" : "web", number % FEW)
              .named("t" + number + "x")
              .on("n" + random.nextInt(FEW) + "x")
              .specVersion(random.nextInt(FEW))
              .desired(DESIRED.get(random.nextInt(DESIRED.size())))
              .observed(random.nextBoolean() ? TaskState.RUNNING : TaskState.FAILED)
              .build();
      if (random.nextInt(3) == 0) {
        draft.remove(task);
      } else {
        draft.put(task);
      }
      IntStream.range(0, FEW).forEach(each -> check(draft.state(), each));
    }
  }

  /** Checks the indexes for the slot, the spec version and the node with the given number. */
  private static void check(ClusterState state, long number) {
    ServiceTasks counts = state.slotsOf(WEB);
    List<Task> all = state.tasksOf(WEB);
    List<Task> slot = all.stream().filter(task -> task.slot() == number).toList();
    List<Task> wanted = all.stream().filter(DesiredState::isWanted).toList();
    boolean occupied = slot.stream().anyMatch(wanted::contains);
    NodeId node = Clusters.nodeId("n" + number + "x");
    assertThat(state.tasksIn(WEB, number)).isEqualTo(slot);
    assertThat(counts.isOccupied(number)).isEqualTo(occupied);
    assertThat(counts.occupiedSlots())
        .isEqualTo(wanted.stream().map(Task::slot).distinct().count());
    assertThat(counts.vacantSlots().contains(number))
        .isEqualTo(
            !occupied && slot.stream().anyMatch(task -> task.desiredState() == TaskState.SHUTDOWN));
    assertThat(counts.hasSpec(number))
        .isEqualTo(all.stream().anyMatch(task -> task.bookkeeping().specVersion() == number));
    assertThat(counts.activeOn(node))
        .isEqualTo(
            state.tasksOn(node).stream()
                .filter(task -> wanted.contains(task) && !task.state().isTerminal())
                .count());
  }
}
