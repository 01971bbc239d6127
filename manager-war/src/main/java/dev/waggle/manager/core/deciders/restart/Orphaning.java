package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.stream.LongStream;

/**
 * Orphans the tasks of a node that has been Down for 24 hours, which frees their resources. The
 * time counts from when the node was marked Down, across leader changes.
 */
public final class Orphaning implements Decider {
  public static final Duration TIMEOUT = Duration.ofHours(24);

  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    for (NodeId id : draft.changedNodes()) {
      boolean timedOut =
          state.nodes().get(id).stream()
              .flatMapToLong(Orphaning::deadlines)
              .anyMatch(millis -> millis <= context.clusterMillis());
      if (timedOut) {
        state.tasksOn(id).stream()
            .filter(Orphaning::mayRun)
            .forEach(task -> draft.put(orphaned(task, context)));
      }
    }
  }

  /** Whether the task's container may run. On a Down node, true until reported or orphaned. */
  public static boolean mayHaveContainer(ClusterState state, Task task, long nowMillis) {
    return mayRun(task)
        || (RestartRule.isStopUnconfirmed(task)
            && task.nodeId()
                .flatMap(state.nodes()::get)
                .filter(node -> deadlines(node).allMatch(at -> at > nowMillis))
                .isPresent());
  }

  private static boolean mayRun(Task task) {
    return !task.state().isBefore(TaskState.ASSIGNED) && !task.state().isTerminal();
  }

  private static Task orphaned(Task task, DecisionContext context) {
    return TaskTransitions.observed(
        task,
        task.status().withState(TaskState.ORPHANED).withTimestamp(context.wallClock()),
        context);
  }

  /** When, in cluster time, the tasks of the node are orphaned; empty if it is not Down. */
  public static LongStream deadlines(Node node) {
    return node.status().state() == NodeState.DOWN
        ? node.bookkeeping().downSinceMillis().stream().map(since -> since + TIMEOUT.toMillis())
        : LongStream.empty();
  }
}
