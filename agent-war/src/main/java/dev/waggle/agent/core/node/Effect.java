package dev.waggle.agent.core.node;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.Fence;
import java.util.Optional;

/**
 * A side effect that the agent's loop must perform, in the order given. A store is durable before
 * any later effect starts. {@link PendingEffects} decides what may proceed while the disk fails.
 */
public sealed interface Effect {

  /** Keep a task on disk. */
  record Store(LocalTask task) implements Effect {}

  /** Delete a task from the disk. */
  record Forget(TaskId task) implements Effect {}

  /** Save the highest fence, by which deposed leaders are detected; none after leaving a swarm. */
  record StoreFence(Optional<Fence> fence) implements Effect {}

  /** Run an action on the engine, and report its outcome to {@link NodeTasks#onOutcome}. */
  record Begin(LocalTask task, TaskAction action) implements Effect {}

  /** Stop and delete a container that carries this node's label and belongs to no task of it. */
  record RemoveStray(TaskId task) implements Effect {}

  /** Stop and delete a container of a node that is no longer part of the swarm. */
  record RemoveOrphan(NodeId node, TaskId task) implements Effect {}

  /** Cancel the task's running action. Its outcome is still reported. */
  record Cancel(TaskId task) implements Effect {}

  /** End the session and open another one: a message is missing. */
  record Resync() implements Effect {}
}
