package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What the tasks that an update replaces mean for the placement of their successors. */
record ReplacedTasks(ClusterState state, ServiceId service) {
  private static final Comparator<Task> BY_AGE =
      Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis());

  /**
   * Counts on each node the tasks that run only until their successors do. One that is being moved
   * is left out: its node must not look like a good target.
   */
  Map<NodeId, Integer> outgoing() {
    Map<NodeId, Integer> counts = new HashMap<>();
    for (long slot : state.slotsOf(service).overlappingSlots()) {
      state.tasksIn(service, slot).stream()
          .filter(NodeView::isActive)
          .sorted(BY_AGE.reversed())
          .skip(1)
          .filter(old -> !state.isMovingAway(old))
          .flatMap(old -> old.nodeId().stream())
          .forEach(node -> counts.merge(node, 1, Integer::sum));
    }
    return counts;
  }

  /**
   * Returns the node of the task that an update replaces with this one. That node has the image, or
   * pulls it ahead. For a task with local data {@link LastNode} decides instead.
   */
  Optional<NodeId> preferredNode(Task task) {
    if (task.dataHint().lastNode().isPresent()) {
      return Optional.empty();
    }
    return replacedBy(task)
        .filter(old -> !RestartRule.hasEndedByItself(old) && !isForcedRestart(old, task))
        .flatMap(Task::nodeId);
  }

  /** Returns the node where the task would write to the same data as the one that it replaces. */
  Optional<NodeId> avoidedNode(Task task) {
    return task.dataHint()
        .lastNode()
        .flatMap(_ -> replacedBy(task))
        .filter(NodeView::isActive)
        .flatMap(Task::nodeId);
  }

  private Optional<Task> replacedBy(Task task) {
    if (task.bookkeeping().monitorPeriod().isEmpty()) {
      return Optional.empty();
    }
    return state.tasksIn(service, task.slot()).stream()
        .filter(old ->
            old.nodeId().isPresent() && BY_AGE.compare(old, task) < 0 && !Scheduler.lacksImage(old))
        .max(Comparator.comparing(NodeView::isActive).thenComparing(BY_AGE));
  }

  /** {@code service update --force} is Docker's way to bring tasks to an idle node. */
  private boolean isForcedRestart(Task old, Task task) {
    TaskSpec before = state.specOf(old).map(RetainedSpec::taskTemplate).orElse(null);
    TaskSpec after = state.specOf(task).map(RetainedSpec::taskTemplate).orElse(null);
    return before != null
        && after != null
        && before.forceUpdateOrZero() != after.forceUpdateOrZero()
        && before.imageOrEmpty().equals(after.imageOrEmpty());
  }
}
