package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.DataMove;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A move with its source node, and the tasks that it affects. */
public record MovingData(Node from, DataMove move) {

  public static List<MovingData> all(ClusterState state) {
    return state.nodes().stream()
        .flatMap(node -> node.move().map(move -> new MovingData(node, move)).stream())
        .toList();
  }

  public static Optional<MovingData> withId(ClusterState state, String id) {
    return all(state).stream().filter(one -> one.move.id().equals(id)).findFirst();
  }

  public List<NodeId> nodes() {
    return List.of(from.id(), move.to());
  }

  /** Whether the task would mount the data on either node, even as a copy of its own. */
  public boolean affects(ClusterState state, Task task) {
    RetainedSpec spec = state.specOf(task).orElse(null);
    if (spec == null || !task.nodeId().map(nodes()::contains).orElse(true)) {
      return false;
    }
    return new TaskData(state, task).mounted().stream().anyMatch(move::touches)
        || move.items().stream()
            .anyMatch(item -> AnonymousVolumes.isOfSlot(item, spec.serviceName(), task.slot()))
        || spec.taskTemplate().containerOrEmpty().mountsOrEmpty().stream()
            .map(mount -> LocalData.sourceOf(spec.serviceName(), mount, task.slot()))
            .anyMatch(move.items()::contains);
  }

  /** The affected tasks that may have a container, also on a node that is Down. Oldest first. */
  public List<Task> users(ClusterState state) {
    return nodes().stream()
        .flatMap(node -> state.tasksOn(node).stream())
        .filter(task ->
            Orphaning.mayHaveContainer(state, task, state.clusterMillis()) && affects(state, task))
        .sorted(Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()))
        .toList();
  }

  /**
   * The users that must end by themselves: a job that is stopped half-way may do harm. A scheduled
   * verification does none.
   */
  public List<Task> runningJobs(ClusterState state) {
    return users(state).stream()
        .filter(task -> new TaskData(state, task).service().filter(Service::isVerifier).isEmpty())
        .filter(task ->
            task.desiredState() == TaskState.COMPLETE
                || new TaskData(state, task).service().filter(Service::isOneOff).isPresent())
        .toList();
  }

  public String waitText() {
    return FrozenText.MOVE_WAIT.text(
        move.data().getFirst().kindAndName(), from.displayName(), move.toName());
  }

  /** Whether a move keeps the task from the scheduler. */
  public static boolean blocks(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED)
        && FrozenText.MOVE_WAIT.is(task.status().err());
  }
}
