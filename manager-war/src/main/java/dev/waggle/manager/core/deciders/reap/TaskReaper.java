package dev.waggle.manager.core.deciders.reap;

import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.deciders.restart.RestartHistory;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataOwners;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Deletes tasks with desired state REMOVE that have stopped or never started, a slot's oldest ended
 * tasks beyond the history limit, and retained specs without tasks. It keeps a slot's newest task
 * and the completed tasks of a job's last run, which show whether the slot is done. It also keeps
 * the tasks of a rolling update until the update ends, and the last task with pinned data until the
 * next has a node.
 */
public final class TaskReaper implements Decider {
  private static final Comparator<Task> OLDEST_FIRST =
      Comparator.<Task>comparingLong(task -> task.bookkeeping().statusAppliedAtMillis())
          .thenComparingLong(task -> task.bookkeeping().createdAtMillis())
          .thenComparing(Task::id);

  @Override
  public void decide(Draft draft, DecisionContext context) {
    // Recheck evicted tasks on lost nodes: the wait for them ends with removal or orphaning.
    draft.changedNodes().stream()
        .filter(node -> NodeConditions.isLost(draft.state(), node))
        .flatMap(node -> draft.state().tasksOn(node).stream())
        .filter(RestartRule::isStopUnconfirmed)
        .forEach(draft::markDirty);
    long now = context.clusterMillis();
    for (ServiceId service : draft.dirtyServices()) {
      DirtySlots.tasks(draft, service).stream()
          .filter(task -> isRemovable(draft.state(), task, now))
          .forEach(draft::remove);

      draft.state().services().get(service).stream()
          .flatMap(found -> DirtySlots.withHistory(draft, found).values().stream())
          .filter(slot -> slot.size() > 1)
          .forEach(slot ->
              surplus(draft.state(), slot, historyLimit(draft.state()), now)
                  .forEach(draft::remove));
      unusedSpecs(draft.state(), service).forEach(draft::remove);
    }
  }

  private static boolean isRemovable(ClusterState state, Task task, long now) {
    return task.desiredState() == TaskState.REMOVE
        && (neverRan(task) || hasEnded(state, task, now));
  }

  private static boolean neverRan(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED);
  }

  /** Whether the container is gone, too: an evicted task is terminal while its container runs. */
  private static boolean hasEnded(ClusterState state, Task task, long now) {
    return task.state().isTerminal() && !Orphaning.mayHaveContainer(state, task, now);
  }

  private static Optional<UpdateRun> runOf(ClusterState state, ServiceId service) {
    return state.services().get(service).flatMap(found -> found.bookkeeping().updateRun());
  }

  private static long historyLimit(ClusterState state) {
    return state.cluster().map(Cluster::spec).map(s -> s.taskHistoryRetentionLimit()).orElse(-1L);
  }

  /** The tasks of a slot that may go with that history limit, the oldest first. */
  static List<Task> surplus(ClusterState state, List<Task> slot, long history, long now) {
    Task newest =
        slot.stream()
            .max(Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()))
            .orElseThrow();
    long limit = limit(state, newest, history);
    if (limit < 0 || slot.size() <= limit) {
      return List.of();
    }
    // Drains add tasks that are no attempts. They must not push the attempts out of the history.
    List<Task> attempts =
        RestartHistory.of(newest, slot).neededFor(RestartRule.maxAttempts(state, newest));
    Optional<UpdateRun> run = newest.serviceId().flatMap(service -> runOf(state, service));
    Optional<Task> owner =
        DataOwners.lastAssigned(slot)
            .filter(last -> neverRan(newest) && new TaskData(state, last).hasPinnedData());
    return slot.stream()
        .filter(task -> !task.equals(newest) && !owner.equals(Optional.of(task)))
        .filter(task -> !isCountedBy(run, task))
        .filter(task -> !completesRun(task, newest))
        .filter(
            task -> hasEnded(state, task, now) || (neverRan(task) && !DesiredState.isWanted(task)))
        .sorted(OLDEST_FIRST)
        .limit(slot.size() - limit)
        .filter(task -> !attempts.contains(task))
        .toList();
  }

  /** Whether the task completed the slot's latest run, regardless of later attempts. */
  private static boolean completesRun(Task task, Task newest) {
    return DesiredState.isJobDone(task) && task.jobIteration().equals(newest.jobIteration());
  }

  /** Whether the update in progress created the task, and needs it to count failed slots. */
  private static boolean isCountedBy(Optional<UpdateRun> run, Task task) {
    return run.isPresent()
        && task.bookkeeping()
            .monitorPeriod()
            .filter(monitorPeriod -> monitorPeriod.run() == run.get().number())
            .isPresent();
  }

  /** Returns how many tasks a slot keeps: enough to count restarts, or negative for all. */
  private static long limit(ClusterState state, Task newest, long history) {
    long attempts = RestartRule.maxAttempts(state, newest);

    boolean keepsRuns =
        RestartRule.isCronTask(state, newest) && (history < 0 || history > attempts);
    long limit = attempts == 0 || keepsRuns ? history : attempts + 1;
    long rolloutLimit = Math.max(Rollout.ATTEMPTS, attempts + 1) + 1;
    return limit >= 0 && limit < rolloutLimit && isInRollout(state, newest) ? rolloutLimit : limit;
  }

  private static List<RetainedSpec> unusedSpecs(ClusterState state, ServiceId id) {
    Optional<Long> current =
        state.services().get(id).map(service -> service.bookkeeping().specVersion());
    return state
        .specsOf(id)
        .filter(spec -> !current.equals(Optional.of(spec.specVersion())))
        .filter(spec -> !state.slotsOf(id).hasSpec(spec.specVersion()))
        .toList();
  }

  /** Whether the task's stack is rolling out, and so counts the failures of each slot. */
  public static boolean isInRollout(ClusterState state, Task task) {
    return task.serviceId()
        .flatMap(state.services()::get)
        .flatMap(Service::stack)
        .flatMap(stack -> state.revisionsOf(stack).stream().findFirst())
        .filter(StackRevision::isRollingOut)
        .isPresent();
  }
}
