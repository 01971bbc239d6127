package dev.waggle.manager.core.state.slot;

import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.model.task.TaskState;

/** The goal of a task: to keep running or, in a job, to complete. */
public final class DesiredState {
  private DesiredState() {}

  /** The desired state of a task that may start. */
  public static TaskState of(Task task) {
    return task.jobIteration().isPresent() ? TaskState.COMPLETE : TaskState.RUNNING;
  }

  /** The desired state of a task of the service that may start. */
  public static TaskState of(Service service) {
    return service.spec().isJob() ? TaskState.COMPLETE : TaskState.RUNNING;
  }

  /** Whether the task is <em>wanted</em>: its desired state does not ask it to stop. */
  public static boolean isWanted(Task task) {
    return !task.desiredState().isAfter(of(task));
  }

  /** Whether the task belongs to a job and has completed. Always false for other tasks. */
  public static boolean isJobDone(Task task) {
    return task.jobIteration().isPresent() && task.state() == TaskState.COMPLETE;
  }

  /** Whether the task belongs to the job's current run. Always true for other services. */
  public static boolean isOfThisRun(Service service, Task task) {
    return service.jobStatus().map(JobStatus::jobIteration).equals(task.jobIteration());
  }
}
