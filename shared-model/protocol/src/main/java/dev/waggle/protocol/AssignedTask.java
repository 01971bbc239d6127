package dev.waggle.protocol;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataGuard;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A task as the leader sends it to its node.
 *
 * @param task the task, with its spec filled in
 * @param serviceName the service's name when the task was created
 * @param serviceLabels the service's labels when the task was created
 * @param ports the service's published ports, with allocated numbers
 * @param registryAuth pull credentials, from a registry secret or the client: base64 of JSON
 * @param run the {@code docker run} options that the leader validated. Agents must not read them
 *     from the label, which may be inactive
 * @param data empty if the task has no local data to guard, and in files of older versions
 * @param fallbackAuth the credentials to try if the registry refuses the first
 * @param earlyChecks matters when the container is created. Empty for regular health checks only,
 *     and in files of older versions
 * @param keepsUnhealthy present if the agent reports that the task has turned unhealthy, instead of
 *     stopping it. The leader withdraws that when the task is to stop
 */
@RecordBuilder
public record AssignedTask(
    Task task,
    String serviceName,
    Map<String, String> serviceLabels,
    List<PortConfig> ports,
    Optional<String> registryAuth,
    Optional<RunOptions> run,
    Optional<DataGuard> data,
    Optional<String> fallbackAuth,
    Optional<EarlyChecks> earlyChecks,
    Optional<Boolean> keepsUnhealthy)
    implements AssignedTaskBuilder.With {
  public AssignedTask {
    serviceLabels = Copies.of(serviceLabels);
    ports = Copies.of(ports);
    if (task.spec().isEmpty()) {
      throw new IllegalArgumentException("task without spec: " + task.id());
    }
  }

  public AssignedTask(
      Task task, String serviceName, List<PortConfig> ports, Optional<String> registryAuth) {
    this(
        task,
        serviceName,
        Map.of(),
        ports,
        registryAuth,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public TaskId id() {
    return task.id();
  }

  public TaskSpec spec() {
    return task.spec().orElseThrow();
  }

  public TaskState desiredState() {
    return task.desiredState();
  }

  /** Returns the registry logins in the order to try them. */
  public List<String> logins() {
    return Stream.concat(registryAuth.stream(), fallbackAuth.stream()).toList();
  }

  /** Returns a copy without registry credentials, which must not be written to disk. */
  public AssignedTask withoutCredentials() {
    return withRegistryAuth(Optional.empty()).withFallbackAuth(Optional.empty());
  }

  @Override
  public String toString() {
    return "AssignedTask[" + id() + ", " + serviceName + ", desired " + desiredState() + "]";
  }
}
