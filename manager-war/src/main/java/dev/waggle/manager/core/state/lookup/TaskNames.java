package dev.waggle.manager.core.state.lookup;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;

/**
 * The computed name of a task: {@code service.slot.id}, or the node's id where there is no slot.
 */
public final class TaskNames {
  private TaskNames() {}

  /** Returns the task's name, using the service's name from when the task was created. */
  public static String of(ClusterState state, Task task) {
    String service = state.specOf(task).map(RetainedSpec::serviceName).orElse("");
    String place =
        task.slot() > 0 ? Long.toString(task.slot()) : task.nodeId().map(NodeId::value).orElse("0");
    return service + "." + place + "." + task.id().value();
  }
}
