package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The tasks of a global service on one node.
 *
 * @param all all tasks, including those of earlier runs of a job
 * @param attempts the tasks of the current run, oldest first
 */
record NodeSlot(List<Task> all, List<Task> attempts) {

  static NodeSlot of(Service service, Collection<Task> nodeTasks) {
    List<Task> ofThisRun =
        nodeTasks.stream().filter(t -> DesiredState.isOfThisRun(service, t)).toList();
    return new NodeSlot(List.copyOf(nodeTasks), SlotView.oldestFirst(ofThisRun));
  }

  NodeSlot reload(ClusterState state) {
    return new NodeSlot(reload(state, all), reload(state, attempts));
  }

  private static List<Task> reload(ClusterState state, List<Task> tasks) {
    return tasks.stream().flatMap(task -> state.tasks().get(task.id()).stream()).toList();
  }

  List<Task> wanted() {
    return attempts.stream().filter(DesiredState::isWanted).toList();
  }

  List<Task> ofEarlierRuns() {
    return all.stream().filter(task -> !attempts.contains(task)).toList();
  }

  Optional<Task> newest() {
    return attempts.isEmpty() ? Optional.empty() : Optional.of(attempts.getLast());
  }

  /** Returns the tasks that occupy the node; empty if it needs a new task. */
  List<Task> occupants(ClusterState state, Service service, RestartRule rule, long nowMillis) {
    List<Task> completed = attempts.stream().filter(DesiredState::isJobDone).toList();
    if (!completed.isEmpty()) {
      return completed;
    }
    List<Task> wanted = wanted();
    return wanted.isEmpty()
        ? newest().filter(task -> staysEnded(state, service, task, rule, nowMillis)).stream()
            .toList()
        : wanted;
  }

  /** Whether the ended task must not be restarted. It then stays until the spec changes. */
  private boolean staysEnded(
      ClusterState state, Service service, Task newest, RestartRule rule, long nowMillis) {
    return newest.desiredState() != TaskState.REMOVE
        && !needsRollbackTask(service, newest)
        && !rule.mayRestart(state, newest, history(), nowMillis);
  }

  /** Whether a rollback must replace the ended task. It does so once, whatever the policy. */
  static boolean needsRollbackTask(Service service, Task newest) {
    boolean isRollingBack = service.isRollingBack();
    long runStart =
        service
            .bookkeeping()
            .updateRun()
            .map(run -> run.begunAtMillis().orElse(Long.MAX_VALUE))
            .orElse(Long.MAX_VALUE);
    return isRollingBack && newest.bookkeeping().createdAtMillis() < runStart;
  }

  /**
   * Returns the attempts that count for the restart policy: those since a task was last stopped for
   * an outside reason, such as a drain.
   */
  List<Task> history() {
    int from = 0;
    for (int i = 0; i < attempts.size(); i++) {
      from = wasCancelled(attempts.get(i)) ? i + 1 : from;
    }
    return attempts.subList(from, attempts.size());
  }

  private static boolean wasCancelled(Task task) {
    boolean endedByItself =
        switch (task.state()) {
          case COMPLETE, FAILED, REJECTED -> true;
          default -> false;
        };
    return !DesiredState.isWanted(task) && !endedByItself;
  }
}
