package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.network.ResolutionMode;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.SecretValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The request to a secret driver for the value of one task's secret.
 *
 * @param fields as Docker sends them: without those that are empty or zero
 */
public record DriverRequest(String driver, Map<String, Object> fields) {
  /** Empty unless that node is about to start the task, and the task uses that secret. */
  public static Optional<DriverRequest> of(
      ClusterState state, NodeId node, SecretValue.Wanted wanted) {
    Task task = state.tasks().get(wanted.task()).orElse(null);
    if (task == null || !task.nodeId().equals(Optional.of(node)) || !mayStart(task)) {
      return Optional.empty();
    }
    RetainedSpec spec = state.specOf(task).orElseThrow();
    return spec.taskTemplate().containerOrEmpty().secretsOrEmpty().stream()
        .flatMap(used -> UsedPayloads.secret(state, used).stream())
        .filter(secret -> secret.id().equals(wanted.secret()))
        .findFirst()
        .map(Secret::spec)
        .flatMap(secret ->
            secret
                .driverName()
                .map(driver -> new DriverRequest(driver, fields(secret, task, spec, node))));
  }

  private static boolean mayStart(Task task) {
    return !task.state().isBefore(TaskState.ASSIGNED)
        && task.state().isBefore(TaskState.RUNNING)
        && task.desiredState().isBefore(TaskState.SHUTDOWN);
  }

  private static Map<String, Object> fields(
      SecretSpec secret, Task task, RetainedSpec spec, NodeId node) {
    ContainerSpec container = spec.taskTemplate().containerOrEmpty();
    String slotOrNode = task.slot() > 0 ? Long.toString(task.slot()) : node.value();
    Map<String, Object> fields =
        withoutEmpty(
            Map.of(
                "SecretName", secret.nameOrEmpty(),
                "SecretLabels", secret.labelsOrEmpty(),
                "ServiceHostname", container.hostname().orElse(""),
                "ServiceID", spec.serviceId().value(),
                "ServiceName", spec.serviceName(),
                "ServiceLabels", spec.serviceLabels(),
                "TaskID", task.id().value(),
                "TaskName", spec.serviceName() + "." + slotOrNode + "." + task.id(),
                "TaskImage", container.imageOrEmpty(),
                "NodeID", node.value()));
    spec.endpoint().ifPresent(endpoint -> fields.put("ServiceEndpointSpec", endpoint(endpoint)));
    return fields;
  }

  /** Modes and protocols are the numbers of SwarmKit's enums. */
  private static Map<String, Object> endpoint(EndpointSpec endpoint) {
    return withoutEmpty(
        Map.of(
            "Mode",
            endpoint.modeOrDefault() == ResolutionMode.DNSRR ? 1L : 0L,
            "Ports",
            endpoint.portsOrEmpty().stream().map(DriverRequest::port).toList()));
  }

  private static Map<String, Object> port(PortConfig port) {
    long protocol =
        switch (port.protocolOrDefault()) {
          case TCP -> 0;
          case UDP -> 1;
          case SCTP -> 2;
        };
    return withoutEmpty(
        Map.of(
            "Name", port.name().orElse(""),
            "Protocol", protocol,
            "TargetPort", port.targetPortOrZero(),
            "PublishedPort", port.publishedPortOrZero(),
            "PublishMode", port.publishModeOrDefault() == PublishMode.HOST ? 1L : 0L));
  }

  private static Map<String, Object> withoutEmpty(Map<String, Object> all) {
    Map<String, Object> fields = new TreeMap<>(all);
    fields.values().removeAll(List.of("", 0L, Map.of(), List.of()));
    return fields;
  }
}
