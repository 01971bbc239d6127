package dev.waggle.agent.core.task;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AssignedTask;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * A task as its node stores it: the assignment and the observed status.
 *
 * @param status the node's latest status, which the managers may not know yet
 * @param withdrawn whether the task is no longer assigned, and so is stopped, removed and forgotten
 */
@RecordBuilder
public record LocalTask(AssignedTask assigned, TaskStatus status, boolean withdrawn)
    implements LocalTaskBuilder.With {
  public TaskId id() {
    return assigned.task().id();
  }

  public TaskState state() {
    return status.state();
  }

  public boolean mustStop() {
    return withdrawn || !assigned.desiredState().isBefore(TaskState.SHUTDOWN);
  }
}
