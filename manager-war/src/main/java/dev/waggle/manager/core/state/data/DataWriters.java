package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateOrder;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Says how many tasks may write a service's data at once. */
public final class DataWriters {
  private DataWriters() {}

  /**
   * Returns why a change would give a database's files a further server. It may keep those it has.
   */
  public static Optional<String> furtherServer(
      Optional<ServiceSpec> before, ServiceSpec next, boolean nodesShare) {
    boolean hadAsMany =
        before
            .filter(old -> DatabaseServer.secondServer(old, nodesShare).isPresent())
            .filter(old -> DataPolicy.of(old).maxTasks() >= DataPolicy.of(next).maxTasks())
            .filter(old -> sourceOfFiles(old).equals(sourceOfFiles(next)))
            .isPresent();
    return hadAsMany ? Optional.empty() : DatabaseServer.secondServer(next, nodesShare);
  }

  private static Optional<String> sourceOfFiles(ServiceSpec spec) {
    return DatabaseServer.files(spec.taskTemplateOrEmpty()).flatMap(Mount::source);
  }

  /** Whether Waggle has deployed it, or it has Waggle's labels. Others behave as under Docker. */
  public static boolean isGuarded(ClusterState state, Service service) {
    return !service.policies().isEmpty() || isDeployed(state, service);
  }

  static boolean isDeployed(ClusterState state, Service service) {
    return service.stack().filter(stack -> !state.revisionsOf(stack).isEmpty()).isPresent();
  }

  /** Whether a task of this template is a database server, which start-first must not overlap. */
  public static boolean isDatabase(ClusterState state, Service service, TaskSpec template) {
    return DatabaseServer.files(template).isPresent()
        && !service.spec().isJob()
        && isGuarded(state, service);
  }

  /** Whether start-first may overlap on the data, since its stack has several writers anyway. */
  public static boolean mayOverlap(ClusterState state, Service service, LocalData data) {
    ServiceSpec spec = service.spec();
    return startsFirst(spec)
        && service.stack().stream()
            .flatMap(stack -> state.servicesOfStack(stack).stream())
            .anyMatch(other ->
                other.id().equals(service.id())
                    ? spec.replicas() > 1 && writes(spec, 1, data) && writes(spec, 2, data)
                    : writes(other.spec(), 1, data) && keepsRunning(state, other));
  }

  public static boolean startsFirst(ServiceSpec spec) {
    return Stream.of(spec.updateOrDefault(), spec.rollbackOrDefault())
        .anyMatch(config -> config.orderOrDefault() == UpdateOrder.START_FIRST);
  }

  private static boolean writes(ServiceSpec spec, long slot, LocalData data) {
    return DataClaims.mounted(spec, slot).stream()
        .anyMatch(own -> own.writable() && own.key().equals(data.key()));
  }

  /** A service that has done its work and ended, as one that sets the owner, is like a job. */
  private static boolean keepsRunning(ClusterState state, Service service) {
    List<Task> tasks = List.copyOf(state.tasksOf(service.id()));
    return service.spec().isReplicated()
        && service.spec().replicas() > 0
        && (tasks.stream().anyMatch(task -> !task.state().isTerminal())
            || tasks.stream().noneMatch(task -> task.state() == TaskState.COMPLETE));
  }
}
