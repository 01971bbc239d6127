package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.model.object.service.ServiceStatus;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;

/** The task counts that {@code docker service ls} shows. */
public final class ServiceStatusCounts {
  private ServiceStatusCounts() {}

  /**
   * Counts a service's tasks. A task is running if it is observed RUNNING and healthy on a node
   * that is not Down, whatever its desired state. For a job, only the current iteration counts.
   */
  public static ServiceStatus of(ClusterState state, Service service) {
    List<Task> tasks = new ArrayList<>();
    long running = 0;
    long completed = 0;
    for (Task task : state.tasksOf(service.id())) {
      if (isCounted(service, task)) {
        tasks.add(task);
        running += isRunning(state, task) ? 1 : 0;
        completed += task.state() == TaskState.COMPLETE ? 1 : 0;
      }
    }
    return new ServiceStatus(
        running, desired(service.spec(), tasks), service.spec().isJob() ? completed : 0);
  }

  private static boolean isCounted(Service service, Task task) {
    return !service.spec().isJob()
        || task.jobIteration().equals(service.jobStatus().map(JobStatus::jobIteration));
  }

  private static long desired(ServiceSpec spec, List<Task> tasks) {
    ServiceMode mode = spec.modeOrDefault();
    return switch (mode) {
      case ServiceMode.Replicated _ -> spec.replicas();
      case ServiceMode.ReplicatedJob job -> job.maxConcurrentOrDefault();
      case ServiceMode.Global _, ServiceMode.GlobalJob _ ->
          tasks.stream()
              .filter(ServiceStatusCounts::isStillWanted)
              .map(Task::nodeId)
              .distinct()
              .count();
    };
  }

  private static boolean isRunning(ClusterState state, Task task) {
    return task.status().isServing()
        && task.nodeId().filter(node -> !NodeConditions.isLost(state, node)).isPresent();
  }

  /** Includes a READY replacement, so that a node between two tasks is still counted. */
  private static boolean isStillWanted(Task task) {
    return DesiredState.isWanted(task) && !DesiredState.isJobDone(task);
  }
}
