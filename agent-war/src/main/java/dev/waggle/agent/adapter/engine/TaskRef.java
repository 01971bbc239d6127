package dev.waggle.agent.adapter.engine;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.AssignedTask;

/** The key by which a task's container is found. */
public record TaskRef(NodeId node, TaskId task) {
  /**
   * @throws IllegalArgumentException if the task has no node
   */
  public static TaskRef of(AssignedTask assigned) {
    NodeId node =
        assigned
            .task()
            .nodeId()
            .orElseThrow(() -> new IllegalArgumentException("no node: " + assigned));
    return new TaskRef(node, assigned.id());
  }
}
