package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The user-defined part of a service. */
@RecordBuilder
public record ServiceSpec(
    Optional<String> name,
    Optional<Map<String, String>> labels,
    Optional<TaskSpec> taskTemplate,
    Optional<ServiceMode> mode,
    Optional<UpdateConfig> updateConfig,
    Optional<UpdateConfig> rollbackConfig,
    Optional<List<NetworkAttachmentConfig>> networks,
    Optional<EndpointSpec> endpointSpec,
    Extra extra)
    implements ServiceSpecBuilder.With {
  public ServiceSpec {
    labels = labels.map(Copies::of);
    networks = networks.map(Copies::of);
  }

  public static ServiceSpec of(String name, TaskSpec task, ServiceMode mode) {
    return new ServiceSpec(
        Optional.of(name),
        Optional.of(Map.of()),
        Optional.of(task),
        Optional.of(mode),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Extra.NONE);
  }

  public Map<String, String> labelsOrEmpty() {
    return labels.orElse(Map.of());
  }

  public String nameOrEmpty() {
    return name.orElse("");
  }

  public TaskSpec taskTemplateOrEmpty() {
    return taskTemplate.orElse(TaskSpec.EMPTY);
  }

  public ServiceMode modeOrDefault() {
    return mode.orElse(ServiceMode.Replicated.ONE);
  }

  /** Whether a port in host mode lets a node run only one of its tasks. */
  public boolean hasFixedHostPort() {
    return portsOrEmpty().stream()
        .anyMatch(port ->
            port.publishModeOrDefault() == PublishMode.HOST && port.publishedPortOrZero() != 0);
  }

  public boolean isReplicated() {
    return modeOrDefault() instanceof ServiceMode.Replicated;
  }

  public boolean isScaledToZero() {
    return isReplicated() && replicas() == 0;
  }

  public boolean isGlobal() {
    return modeOrDefault() instanceof ServiceMode.Global;
  }

  /** Whether it is a replicated job or has at most one replica, so it need not spread. */
  public boolean isSingle() {
    return modeOrDefault() instanceof ServiceMode.ReplicatedJob
        || (isReplicated() && replicas() <= 1);
  }

  public boolean isJob() {
    return modeOrDefault().isJob();
  }

  /** Wanted replicas of a replicated service; 0 for every other mode. */
  public long replicas() {
    return isReplicated() ? modeOrDefault().wantedTasks() : 0;
  }

  public UpdateConfig updateOrDefault() {
    return updateConfig.orElse(UpdateConfig.DEFAULT);
  }

  public UpdateConfig rollbackOrDefault() {
    return rollbackConfig.orElse(UpdateConfig.DEFAULT);
  }

  public ServiceSpec withReplicas(long replicas) {
    return withMode(new ServiceMode.Replicated(Optional.of(replicas)));
  }

  public ServiceSpec withName(String name) {
    return withName(Optional.of(name));
  }

  public ServiceSpec withLabels(Map<String, String> labels) {
    return withLabels(Optional.of(labels));
  }

  public ServiceSpec withTaskTemplate(TaskSpec taskTemplate) {
    return withTaskTemplate(Optional.of(taskTemplate));
  }

  public ServiceSpec withMode(ServiceMode mode) {
    return withMode(Optional.of(mode));
  }

  public ServiceSpec withUpdateConfig(UpdateConfig updateConfig) {
    return withUpdateConfig(Optional.of(updateConfig));
  }

  public ServiceSpec withRollbackConfig(UpdateConfig rollbackConfig) {
    return withRollbackConfig(Optional.of(rollbackConfig));
  }

  public ServiceSpec withEndpointSpec(EndpointSpec endpointSpec) {
    return withEndpointSpec(Optional.of(endpointSpec));
  }

  /** The task template's networks, which include those that old clients send at the top level. */
  public List<NetworkAttachmentConfig> taskNetworks() {
    return taskTemplateOrEmpty().networksOrEmpty();
  }

  public String imageOrEmpty() {
    return taskTemplateOrEmpty().imageOrEmpty();
  }

  public List<PortConfig> portsOrEmpty() {
    return endpointSpec.map(EndpointSpec::portsOrEmpty).orElse(List.of());
  }

  public boolean hasLoopbackPort() {
    return portsOrEmpty().stream().anyMatch(port -> port.hostIp().isPresent());
  }
}
