package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.TaskStatusUpdate;
import java.util.List;
import java.util.Optional;

/** Stores the task statuses that agents report. An observed state never goes back. */
final class StatusIngest {
  private StatusIngest() {}

  /**
   * Stores the statuses of the node's own tasks. Other tasks are skipped without failing the batch:
   * they were removed meanwhile, or belong to a former identity of the node.
   *
   * @param onPostponed called if the budget had no room for a status that changes no state
   * @return the number of statuses that changed something
   */
  static Verdict<Integer> store(
      Draft draft,
      NodeId node,
      List<TaskStatusUpdate> updates,
      DecisionContext context,
      WriteBudget budget,
      Runnable onPostponed) {
    int changed = 0;
    for (TaskStatusUpdate update : updates) {
      Optional<Task> task = taskOfNode(draft.state(), node, update);
      if (task.isEmpty()) {
        continue;
      }
      TaskStatus reported =
          ReportLimits.status(update.status(), publishedPorts(draft.state(), task.get()));
      if (isChange(task.get(), reported)) {
        if (reported.state().isAfter(task.get().state())) {
          budget.earn(node);
        } else if (!budget.spend(
            draft.state(), node, WriteBudget.Cost.CHANGE, context.clusterMillis())) {
          onPostponed.run();
          continue;
        }
        draft.put(updated(task.get(), reported, context));
        changed++;
      } else if (isAwaitedEnd(task.get(), reported)) {
        draft.put(RestartRule.confirmStop(task.get(), context.clusterMillis()));
        changed++;
      }
    }
    return Verdict.accepted(changed);
  }

  /**
   * New listeners leave the task's times alone, from which deciders count how long it is steady.
   */
  private static Task updated(Task task, TaskStatus reported, DecisionContext context) {
    TaskStatus stored = task.status().withListeners(reported.containerBookkeeping().listeners());
    return isUnchanged(reported, stored)
        ? task.withStatus(stored)
        : TaskTransitions.observed(task, reported, context);
  }

  static boolean advancesState(ClusterState state, NodeId node, List<TaskStatusUpdate> updates) {
    return updates.stream()
        .anyMatch(update ->
            taskOfNode(state, node, update)
                .filter(task -> update.status().state().isAfter(task.state()))
                .isPresent());
  }

  private static Optional<Task> taskOfNode(
      ClusterState state, NodeId node, TaskStatusUpdate update) {
    return state
        .tasks()
        .get(update.taskId())
        .filter(stored -> stored.nodeId().equals(Optional.of(node)));
  }

  private static int publishedPorts(ClusterState state, Task task) {
    return state
        .specOf(task)
        .flatMap(RetainedSpec::endpoint)
        .map(endpoint -> endpoint.portsOrEmpty().size())
        .orElse(0);
  }

  private static boolean isChange(Task task, TaskStatus reported) {
    return !reported.state().isBefore(task.state()) && !isUnchanged(reported, task.status());
  }

  /** An evicted task is already stored as rejected, but its replacement awaits the real exit. */
  private static boolean isAwaitedEnd(Task task, TaskStatus reported) {
    return reported.state().isTerminal() && RestartRule.isStopUnconfirmed(task);
  }

  /**
   * Ignores an error that the leader added, such as an overdue shutdown. The agent resends all
   * statuses in each session, and that must not erase it.
   */
  private static boolean isUnchanged(TaskStatus reported, TaskStatus stored) {
    TaskStatus annotated =
        reported.err().isPresent()
            ? reported
            : stored.err().map(reported::withErr).orElse(reported);
    return annotated.equals(stored);
  }
}
