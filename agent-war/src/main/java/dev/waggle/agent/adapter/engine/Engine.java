package dev.waggle.agent.adapter.engine;

import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.AssignedTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * The runtime of tasks on this host. Calls block. Each may be repeated, also after a crash, and
 * then does what is left to do. Only containers with the given node's label are touched. Shared
 * between threads, but for one task only one call is under way at any time; an interrupt ends a
 * call early with a temporary failure. All throw {@link EngineFailure}.
 */
public interface Engine {
  /** Returns the engine's platform, resources and plugins. */
  EngineFacts describe();

  /**
   * Fails unless the engine answers in time on a new connection. An old one proves nothing, because
   * a stopping engine still serves it. Nor does a connect, because systemd may hold the socket.
   */
  default void ping(Duration timeout) {}

  /** Throws a fatal failure if this engine can never run the task. Changes nothing. */
  void accept(AssignedTask task);

  /**
   * Tries to pull the image, without a timeout. A missing image is reported by {@link #create}.
   *
   * @param progress called periodically during a long pull, on the caller's thread
   */
  void pull(AssignedTask task, Consumer<Progress> progress);

  default void pull(AssignedTask task) {
    pull(task, _ -> {});
  }

  /** Creates the task's container, or returns the existing one. */
  ContainerView create(AssignedTask task);

  /**
   * Starts the container, unless it was started before. Does not wait for its health.
   *
   * @param files the container's secrets and configs; kept in memory only
   * @throws EngineFailure.Missing if the container was removed before it could start
   */
  ContainerView start(AssignedTask task, List<ContainerFile> files);

  /** Starts the container of a task that uses no secret and no config. */
  default ContainerView start(AssignedTask task) {
    return start(task, List.of());
  }

  /**
   * Registers the container that a task had before the agent restarted, so that it is found even if
   * it has been renamed since.
   *
   * @param container the stored {@link ContainerView#id}
   */
  default void restoreContainerId(TaskRef task, String container) {}

  /** The container as it is now; empty if there is none. */
  Optional<ContainerView> inspect(TaskRef task);

  /**
   * Sends the container its stop signal, and kills it after the grace period. When this returns,
   * none of its processes runs.
   *
   * @return the stopped container; empty if there is none
   */
  Optional<ContainerView> stop(TaskRef task, StopRule rule);

  /** Stops the container and deletes it with its anonymous volumes; fine if there is none. */
  void remove(TaskRef task, StopRule rule);

  /** Returns the tasks that have a container, in any state, with the label of {@code node}. */
  Set<TaskId> tasksOf(NodeId node);

  /**
   * Maps each task with a running container to its health: false if known to be unhealthy. Takes
   * one request, so the caller need only inspect the containers that may have changed.
   */
  Map<TaskId, Boolean> runningTasks(NodeId node);

  /** Returns the tasks of other nodes that have containers here. This node must not use them. */
  SortedMap<NodeId, Set<TaskId>> tasksOfOtherNodes(NodeId node);

  /**
   * Notifies {@code listener} of each change to a container of {@code node}, until closed. A
   * notification is only a hint to inspect the container, and may be spurious. If the watch breaks,
   * {@code onBroken} runs once and notifications end.
   */
  Watch watch(NodeId node, ChangeListener listener, Runnable onBroken);

  /** The listener of a watch. Called on any thread. */
  @FunctionalInterface
  interface ChangeListener extends Consumer<TaskId> {
    /** The engine has sent the container a signal. */
    default void signalled(TaskId task) {}

    /**
     * The container has exited. The event has only its id and exit code; an inspection says why.
     */
    default void exited(TaskId task, ContainerView container) {
      accept(task);
    }
  }

  interface Watch extends AutoCloseable {
    @Override
    void close();
  }
}
