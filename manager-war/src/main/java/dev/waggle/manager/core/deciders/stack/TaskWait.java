package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.deciders.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.Optional;

/** What a rollout waits for on a node, although nothing has failed. Viewers read it. */
final class TaskWait {
  private TaskWait() {}

  /** Takes the tasks in a fixed order, so that the text changes only with its subject. */
  static Optional<String> of(ClusterState state, Service service) {
    return state.tasksOf(service.id()).stream()
        .filter(task -> task.nodeId().filter(node -> !NodeStanding.isLost(state, node)).isPresent())
        .filter(task -> !step(state, task).isEmpty())
        .min(Comparator.comparing(Task::state).thenComparing(Task::id))
        .flatMap(
            task ->
                task.nodeId()
                    .flatMap(state.nodes()::get)
                    .map(node -> "on " + Texts.name(node) + ": " + step(state, task)));
  }

  private static String step(ClusterState state, Task task) {
    if (!DesiredState.isWanted(task)) {
      return task.state() == TaskState.RUNNING ? "stopping an old task" : "";
    }
    String step =
        switch (task.state()) {
          case ASSIGNED -> "waiting for the node to take the task";
          case PREPARING -> Texts.cut(task.status().message().orElse("preparing"));
          case STARTING -> "waiting for the task to start and pass any health check";
          case RUNNING -> task.jobIteration().isPresent() ? "the job runs" : "";
          default -> "";
        };
    return step.isEmpty() ? "" : Texts.error(state, task).orElse(step);
  }
}
