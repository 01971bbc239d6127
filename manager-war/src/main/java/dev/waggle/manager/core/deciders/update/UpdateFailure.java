package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.rules.text.TaskErrors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/**
 * Why an update was paused or rolled back. The reason is appended to Docker's status message, since
 * the failed task is soon deleted. It must be safe for viewers and for the history.
 */
public final class UpdateFailure {
  private static final int MAX_REASON_LENGTH = 200;

  private UpdateFailure() {}

  /** Returns the text that follows "update paused" or "update rolled back". */
  static String dueTo(ClusterState state, Task failed) {
    return FrozenText.DUE_TO_TASK.text(idAndReason(state, failed));
  }

  public static String rolledBackFor(String dependency) {
    return "update rolled back" + FrozenText.DUE_TO_DEPENDENCY.text(dependency);
  }

  /** Returns {@code task ID: REASON}, redacted for viewers. */
  public static String ofTask(ClusterState state, Task failed) {
    return "task " + idAndReason(state, failed);
  }

  /** Like {@link #ofTask}, for the last task of a job's run, which may have no error of its own. */
  public static String ofRun(ClusterState state, Task last) {
    if (!reason(state, last).isBlank() || RestartRule.hasEndedByItself(last)) {
      return ofTask(state, last);
    }
    return ofTask(state, last)
        + last.nodeId()
            .filter(node -> NodeConditions.losesTasks(state, node))
            .map(node ->
                ": its node "
                    + nameOf(state, node)
                    + (NodeConditions.isLost(state, node) ? " was lost" : " was drained"))
            .orElse(": it was stopped");
  }

  public static String ofUnstarted(ClusterState state, Task task) {
    return "it could not start"
        + task.nodeId().map(node -> " on " + nameOf(state, node)).orElse("")
        + ": "
        + ofTask(state, task);
  }

  static String nameOf(ClusterState state, NodeId node) {
    return state.nodes().get(node).map(Node::displayName).orElse(node.value());
  }

  private static String idAndReason(ClusterState state, Task failed) {
    String reason = Printable.line(reason(state, failed)).replaceAll(" +", " ").strip();
    return failed.id() + (reason.isEmpty() ? "" : ": " + Printable.cut(reason, MAX_REASON_LENGTH));
  }

  private static String reason(ClusterState state, Task failed) {
    if (failed.state() == TaskState.COMPLETE) {
      return RestartRule.hasCompletedAsIntended(state, failed)
          ? FrozenText.EXITED_IN_PLACE.text()
          : FrozenText.EXITED.text() + ", but its restart condition is any";
    }
    return TaskErrors.forStorage(state, failed);
  }

  /** The failed task's error, if the service's status has one. */
  public static Optional<String> reasonOf(Service service) {
    String message = WaitMessage.without(service);
    return FrozenText.DUE_TO_DEPENDENCY
        .find(message, 1)
        .or(() -> FrozenText.DUE_TO_TASK.find(message, 2))
        .map(TaskErrors::withoutTemplates);
  }

  /** Why the update has paused before it stopped a task with data, if it has. */
  public static Optional<String> obstacleOf(Service service) {
    return service.updateStatus().flatMap(one -> FrozenText.NO_SUCCESSOR.find(one.message(), 1));
  }

  /** Whether a failed update was rolled back. Only a manual rollback keeps a previous spec. */
  public static boolean wasRolledBack(Service service) {
    return service.previousSpec().isEmpty()
        && service
            .updateStatus()
            .map(UpdateStatus::state)
            .filter(s -> s == UpdateState.ROLLBACK_STARTED || s == UpdateState.ROLLBACK_COMPLETED)
            .isPresent();
  }

  /** Whether a held update was rolled back, so that no failed task of its own shows it. */
  public static boolean wasRolledBackForDependency(Service service) {
    return service
        .updateStatus()
        .filter(status -> FrozenText.DUE_TO_DEPENDENCY.isIn(status.message()))
        .isPresent();
  }
}
