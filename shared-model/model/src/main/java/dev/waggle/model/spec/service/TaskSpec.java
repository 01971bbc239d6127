package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.network.NetworkAttachmentSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/** The template from which a service's tasks are created. */
@RecordBuilder
public record TaskSpec(
    Optional<ContainerSpec> containerSpec,
    Optional<PluginSpec> pluginSpec,
    Optional<NetworkAttachmentSpec> networkAttachmentSpec,
    Optional<ResourceRequirements> resources,
    Optional<RestartPolicy> restartPolicy,
    Optional<Placement> placement,
    Optional<List<NetworkAttachmentConfig>> networks,
    Optional<Driver> logDriver,
    Optional<Long> forceUpdate,
    Optional<String> runtime,
    Extra extra)
    implements TaskSpecBuilder.With {
  public TaskSpec {
    networks = networks.map(Copies::of);
  }

  public static final TaskSpec EMPTY = TaskSpecBuilder.builder().extra(Extra.NONE).build();

  public static TaskSpec of(ContainerSpec container) {
    return EMPTY.withContainerSpec(container);
  }

  public ContainerSpec containerOrEmpty() {
    return containerSpec.orElse(ContainerSpec.EMPTY);
  }

  public RestartPolicy restartOrDefault() {
    return restartPolicy.orElse(RestartPolicy.DEFAULT);
  }

  public Placement placementOrDefault() {
    return placement.orElse(Placement.ANYWHERE);
  }

  public Resources reservations() {
    return resources.flatMap(ResourceRequirements::reservations).orElse(Resources.NONE);
  }

  public List<NetworkAttachmentConfig> networksOrEmpty() {
    return networks.orElse(List.of());
  }

  public long forceUpdateOrZero() {
    return forceUpdate.orElse(0L);
  }

  public TaskSpec withContainerSpec(ContainerSpec containerSpec) {
    return withContainerSpec(Optional.of(containerSpec));
  }

  public TaskSpec withResources(ResourceRequirements resources) {
    return withResources(Optional.of(resources));
  }

  public TaskSpec withRestartPolicy(RestartPolicy restartPolicy) {
    return withRestartPolicy(Optional.of(restartPolicy));
  }

  public TaskSpec withPlacement(Placement placement) {
    return withPlacement(Optional.of(placement));
  }

  public TaskSpec withNetworks(List<NetworkAttachmentConfig> networks) {
    return withNetworks(Optional.of(networks));
  }

  /** Returns a copy without the runtime, as the API shows a task's spec. */
  public TaskSpec withoutRuntime() {
    return withRuntime(Optional.empty());
  }

  public String imageOrEmpty() {
    return containerOrEmpty().imageOrEmpty();
  }
}
