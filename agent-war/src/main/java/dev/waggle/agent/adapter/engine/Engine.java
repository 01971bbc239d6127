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
  /** What the engine is and has. */
  EngineFacts describe();

  /**
   * Fails unless a new connection is answered in time. An engine that shuts down may still answer
   * on old ones, and systemd accepts new ones in its place.
   */
  default void ping(Duration timeout) {}

  /** Refuses, by a fatal failure, a task that this engine can never run. Touches nothing. */
  void accept(AssignedTask task);

  /**
   * Gets the image, as far as it can; without time limit. That it is missing shows in create.
   *
   * @param progress told now and then, on the caller's thread, while the pull takes long
   */
  void pull(AssignedTask task, Consumer<Progress> progress);

  /** The same without progress. */
  default void pull(AssignedTask task) {
    pull(task, progress -> {});
  }

  /** Makes the container; one that is there already is returned as it is. */
  ContainerView create(AssignedTask task);

  /**
   * Starts the container, unless it was started before. Does not wait for its health.
   *
   * @param files all that the container sees of secrets and configs; kept in memory only
   * @throws EngineFailure.Missing if the container was removed before it could start
   */
  ContainerView start(AssignedTask task, List<ContainerFile> files);

  /** Starts the container of a task that uses no secret and no config. */
  default ContainerView start(AssignedTask task) {
    return start(task, List.of());
  }

  /**
   * Tells of a task from before this process which container was its own: the container is found
   * again though somebody has renamed it since.
   *
   * @param container as {@link ContainerView#id} had it
   */
  default void recall(TaskRef task, String container) {}

  /** The container as it is now; empty if there is none. */
  Optional<ContainerView> inspect(TaskRef task);

  /**
   * Stops the container: its stop signal, after the grace period force. When this returns, nothing
   * of it runs.
   *
   * @return the container as it is then; empty if there is none
   */
  Optional<ContainerView> stop(TaskRef task, StopRule rule);

  /** Stops the container and deletes it with its anonymous volumes; fine if there is none. */
  void remove(TaskRef task, StopRule rule);

  /** Tasks of which there is a container with the label of {@code node}, in whatever state. */
  Set<TaskId> tasksOf(NodeId node);

  /**
   * Those tasks whose container runs, and whether it does so without being known to be ill: found
   * by one question, so that the caller inspects only where something may have changed.
   */
  Map<TaskId, Boolean> runningOf(NodeId node);

  /**
   * Containers of tasks with the labels of other nodes than {@code node}: theirs, not to be used.
   */
  SortedMap<NodeId, Set<TaskId>> tasksBeside(NodeId node);

  /**
   * Tells each time that a container of {@code node} changes, until closed. What it tells is only
   * that it is time to check; it may tell too often, and when the watch breaks off it tells that
   * once, by {@code broken}, and no more.
   */
  Watch watch(NodeId node, Changes changed, Runnable broken);

  /** What a watch tells; on any thread. */
  @FunctionalInterface
  interface Changes extends Consumer<TaskId> {
    /** The engine has sent the container a signal. */
    default void signalled(TaskId task) {}

    /** The container has exited. Only an inspection tells why. */
    default void exited(TaskId task) {
      accept(task);
    }
  }

  /** A watch that can be ended. */
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }
}
