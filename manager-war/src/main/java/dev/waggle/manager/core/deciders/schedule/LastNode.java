package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** A task with local data that is not pinned first tries the node where its slot has last run. */
record LastNode(ClusterState state, Task task) {
  /** After so many failed attempts the node itself may be broken. */
  private static final int MAX_FAILED_STARTS = 5;

  /**
   * Returns the node to try. Empty if the old task keeps running there, to avoid two writers, or
   * was passed on for lack of disk space.
   */
  Optional<NodeId> node() {
    return task.dataHint()
        .lastNode()
        .filter(node -> !failsToStart() && liveOn(node).noneMatch(this::rulesOut));
  }

  private boolean rulesOut(Task old) {
    return DesiredState.isWanted(old) || (old.awaitsDisk() && hasOtherReplicas());
  }

  /** Whether the task's predecessor is about to free resources or a host port on the node. */
  boolean awaitsRoomOn(NodeId node) {
    return task.desiredState() == TaskState.READY && liveOn(node).findAny().isPresent();
  }

  private boolean failsToStart() {
    return task.bookkeeping()
            .failures()
            .filter(failures -> failures.count() >= MAX_FAILED_STARTS)
            .isPresent()
        && earlierTasks()
            .max(Comparator.comparingLong(old -> old.bookkeeping().createdAtMillis()))
            .filter(old -> hasOtherReplicas() || !new TaskData(state, old).hasRun())
            .isPresent();
  }

  /** A service's only replica stays with its data, even if it keeps crashing there. */
  boolean hasOtherReplicas() {
    return new TaskData(state, task)
        .service()
        .filter(service -> !service.spec().isSingle())
        .isPresent();
  }

  private Stream<Task> liveOn(NodeId node) {
    return earlierTasks()
        .filter(
            old -> old.nodeId().equals(Optional.of(node)) && RestartRule.mayStillRun(state, old));
  }

  private Stream<Task> earlierTasks() {
    return task.serviceId().stream()
        .flatMap(service -> state.tasksIn(service, task.slot()).stream())
        .filter(old -> !old.id().equals(task.id()));
  }
}
