package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Stamps;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.Brief;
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
   * @param postponed called if the budget had no room for a status that changes no state
   * @return the number of statuses that changed something
   */
  static Verdict<Integer> take(
      Draft draft,
      NodeId node,
      List<TaskStatusUpdate> updates,
      DecisionContext context,
      WriteBudget budget,
      Runnable postponed) {
    int news = 0;
    for (TaskStatusUpdate update : updates) {
      Optional<Task> task = own(draft.state(), node, update);
      if (task.isEmpty()) {
        continue;
      }
      TaskStatus told = Brief.status(update.status(), publishedPorts(draft.state(), task.get()));
      if (isNews(task.get(), told)) {
        if (told.state().isAfter(task.get().state())) {
          budget.earn(node);
        } else if (!budget.spend(
            draft.state(), node, WriteBudget.Cost.CHANGE, context.clusterMillis())) {
          postponed.run();
          continue;
        }
        draft.put(Stamps.observed(task.get(), told, context));
        news++;
      } else if (isAwaitedEnd(task.get(), told)) {
        draft.put(RestartRule.ended(task.get(), context.clusterMillis()));
        news++;
      }
    }
    return Verdict.accepted(news);
  }

  /** Whether one of the node's tasks reaches a later state. */
  static boolean hasStep(ClusterState state, NodeId node, List<TaskStatusUpdate> updates) {
    return updates.stream()
        .anyMatch(
            update ->
                own(state, node, update)
                    .filter(task -> update.status().state().isAfter(task.state()))
                    .isPresent());
  }

  private static Optional<Task> own(ClusterState state, NodeId node, TaskStatusUpdate update) {
    return state
        .tasks()
        .get(update.taskId())
        .filter(known -> known.nodeId().equals(Optional.of(node)));
  }

  private static int publishedPorts(ClusterState state, Task task) {
    return state
        .specOf(task)
        .flatMap(RetainedSpec::endpoint)
        .map(endpoint -> endpoint.portsOrEmpty().size())
        .orElse(0);
  }

  private static boolean isNews(Task task, TaskStatus told) {
    return !told.state().isBefore(task.state()) && !isKnown(told, task.status());
  }

  /** An evicted task is already stored as rejected, but its replacement awaits the real exit. */
  private static boolean isAwaitedEnd(Task task, TaskStatus told) {
    return told.state().isTerminal() && RestartRule.isEndAwaited(task);
  }

  /**
   * Ignores an error that the leader added, such as an overdue shutdown. The agent resends all
   * statuses in each session, and that must not erase it.
   */
  private static boolean isKnown(TaskStatus told, TaskStatus known) {
    TaskStatus annotated =
        told.err().isPresent() ? told : known.err().map(told::withErr).orElse(told);
    return annotated.equals(known);
  }
}
