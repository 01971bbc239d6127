package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Tasks that count as ended although their container may still run or start: evicted tasks until
 * their node confirms the stop, and tasks of a live node that left or was removed and so cannot
 * report. Each is assumed to run until its stop grace period is over.
 */
public final class UnreportedEnds {
  private UnreportedEnds() {}

  /** Returns the slot's unreported tasks that are still within their grace period. */
  static List<Task> in(ClusterState state, Collection<Task> slot, long nowMillis) {
    return slot.stream()
        .filter(task -> isUnreported(state, task) && endMillis(state, task) > nowMillis)
        .toList();
  }

  /** Returns the cluster time when the last grace period ends; in the past if there is none. */
  static long lastMillis(ClusterState state, Collection<Task> unreported) {
    return unreported.stream()
        .mapToLong(task -> endMillis(state, task))
        .max()
        .orElse(Long.MIN_VALUE);
  }

  private static long endMillis(ClusterState state, Task task) {
    return stopRequestedMillis(task) + stopGrace(state, task).toMillis();
  }

  private static boolean isUnreported(ClusterState state, Task task) {
    boolean isOfRemovedNode =
        task.state() == TaskState.ORPHANED
            && !FrozenText.NODE_LOST.is(task.status().message())
            && task.nodeId().filter(node -> !state.nodes().contains(node)).isPresent();
    boolean nodeHasLeft =
        !task.state().isBefore(TaskState.STARTING)
            && !task.state().isTerminal()
            && task.nodeId().filter(node -> NodeConditions.hasLeft(state, node)).isPresent();
    return isOfRemovedNode || nodeHasLeft || RestartRule.isStopUnconfirmed(task);
  }

  private static long stopRequestedMillis(Task task) {
    Task.Bookkeeping b = task.bookkeeping();
    return b.desiredShutdownAtMillis().orElse(b.statusAppliedAtMillis());
  }

  public static Duration stopGrace(ClusterState state, Task task) {
    return state
        .specOf(task)
        .map(RetainedSpec::taskTemplate)
        .flatMap(spec -> spec.containerOrEmpty().stopGracePeriod())
        .orElse(ContainerSpec.DEFAULT_STOP_GRACE_PERIOD);
  }
}
