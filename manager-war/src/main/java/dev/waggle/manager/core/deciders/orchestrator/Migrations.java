package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.Eviction;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.stream.Stream;

/** Protects jobs that may be database migrations, which must not be stopped half-way. */
public final class Migrations {
  private Migrations() {}

  /** Whether the job has no schedule, and has dependents or is of a stack with revisions. */
  public static boolean mayBeOne(ClusterState state, Service job) {
    return job.isUnscheduledJob()
        && (job.stack().filter(stack -> !state.revisionsOf(stack).isEmpty()).isPresent()
            || dependents(state, job).findAny().isPresent());
  }

  public static Stream<Service> dependents(ClusterState state, Service job) {
    return state.servicesWithPolicies().stream()
        .filter(
            other -> other.policies().dependsOn().stream().anyMatch(job.name()::equalsIgnoreCase));
  }

  /** Whether the task is starting or running. One that is still pulling can safely be stopped. */
  public static boolean isUnderWay(Task task) {
    return DesiredState.isWanted(task)
        && !task.state().isBefore(TaskState.STARTING)
        && !task.state().isTerminal();
  }

  /** Whether the task goes on when the job's next run begins. Only --force stops it. */
  public static boolean mayFinish(ClusterState state, Service job, Task task) {
    return isUnderWay(task)
        && !Eviction.mustLeave(state, task)
        && job.spec().taskTemplateOrEmpty().forceUpdateOrZero()
            <= state.templateOf(task).forceUpdateOrZero()
        && mayBeOne(state, job);
  }

  /** Whether a task of an earlier run may still run, or is still wanted on a lost node. */
  public static boolean hasEarlierRun(ClusterState state, Service job) {
    return ofEarlierRuns(state, job)
        .anyMatch(task -> isUnderWay(task) || RestartRule.mayStillRun(state, task));
  }

  /** The tasks of the job's earlier runs whose containers may still run. */
  public static List<Task> stillRunning(ClusterState state, Service job) {
    return ofEarlierRuns(state, job).filter(task -> RestartRule.mayStillRun(state, task)).toList();
  }

  private static Stream<Task> ofEarlierRuns(ClusterState state, Service job) {
    return state.streamTasksOf(job.id()).filter(task -> !DesiredState.isOfThisRun(job, task));
  }
}
