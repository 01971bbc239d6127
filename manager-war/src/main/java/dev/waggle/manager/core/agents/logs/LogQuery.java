package dev.waggle.manager.core.agents.logs;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.logs.LogSelection;
import java.util.List;
import java.util.Optional;

/**
 * A request for logs that the leader has checked. The manager that the client asked carries it out.
 *
 * @param task empty for all tasks of the service
 * @param terminal whether the answer is plain bytes instead of frames
 * @param index the log index at which the leader found the service or task
 */
public record LogQuery(
    ServiceId service,
    Optional<TaskId> task,
    LogSelection selection,
    boolean timestamps,
    boolean details,
    boolean terminal,
    long index) {
  List<Task> tasksIn(ClusterState state) {
    return task.map(id -> state.tasks().get(id).stream().toList())
        .orElseGet(() -> state.tasksOf(service));
  }

  boolean existsIn(ClusterState state) {
    return task.map(state.tasks()::contains).orElseGet(() -> state.services().contains(service));
  }
}
