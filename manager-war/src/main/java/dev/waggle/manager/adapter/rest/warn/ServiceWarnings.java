package dev.waggle.manager.adapter.rest.warn;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.image.ImageAdmission;
import dev.waggle.manager.core.deciders.schedule.SpreadRanker;
import dev.waggle.manager.core.reading.policy.AutoscaleReport;
import dev.waggle.manager.core.reading.policy.PolicyWarnings;
import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.manager.core.rules.site.SiteClash;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.CredentialSpec;
import dev.waggle.model.spec.container.Privileges;
import dev.waggle.model.spec.container.SeccompOptions;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.SpreadOver;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import dev.waggle.model.spec.volume.VolumeOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code Warnings} of the answer to a service's creation or update. */
public final class ServiceWarnings {
  private static final String TASK = "TaskTemplate.";
  private static final String CONTAINER = TASK + "ContainerSpec.";
  private static final String PORTS = "EndpointSpec.Ports.";
  private static final int HIGHEST_PORT = 65_535;

  private final IgnoredFields ignored;

  private ServiceWarnings(ServiceSpec sent) {
    ignored = new IgnoredFields(sent);
  }

  /**
   * @param effective the spec without the fields that the client's API version lacks
   */
  public static List<String> of(ServiceSpec sent, ServiceSpec effective) {
    ServiceWarnings checker = new ServiceWarnings(sent);
    TaskSpec task = effective.taskTemplateOrEmpty();
    checker.ignored.warnTooNew(sent, effective, Set.of("Networks."));
    checker.ignored.warnIf(
        !targets(task.networksOrEmpty()).containsAll(targets(sent.networks().orElse(List.of()))),
        "Networks",
        "move them to TaskTemplate.Networks");
    checker.task(task);
    checker.container(task.containerOrEmpty());
    effective.endpointSpec().orElse(EndpointSpec.EMPTY).portsOrEmpty().forEach(checker::port);
    return checker.ignored.warnings();
  }

  /** Returns the warnings about a stored service's labels, image, replica count and volumes. */
  public static List<String> ofStored(ClusterState state, Service updated, ServiceSpec sent) {
    IgnoredFields ignored = new IgnoredFields();
    updated
        .previousSpec()
        .ifPresent(previous -> ofVolumes(previous, updated.spec()).forEach(ignored::add));
    AutoscaleReport.ignoredCountWarning(updated, sent).ifPresent(ignored::add);
    PolicyWarnings.ofLabels(updated).forEach(ignored::add);
    ImageAdmission.warnings(state, updated.spec()).forEach(ignored::add);
    RecipeProxy.of(state).stream()
        .flatMap(proxy -> SiteClash.of(proxy, List.of(updated)).stream())
        .filter(clash -> !clash.isIntended())
        .findFirst()
        .ifPresent(clash -> ignored.add(clash.text()));
    if (updated.policies().volumes().isPresent()
        || Stream.concat(Stream.of(updated.spec()), updated.previousSpec().stream())
            .anyMatch(spec -> !DataClaims.mounted(spec, 1).isEmpty())) {
      DataAdvice advice = new DataAdvice(state, VolumePins.of(state), updated);
      Stream.concat(advice.specWarnings().stream(), advice.droppedMountWarning().stream())
          .map(Printable::line)
          .forEach(ignored::add);
    }
    return ignored.warnings();
  }

  private static List<String> ofVolumes(ServiceSpec before, ServiceSpec after) {
    Map<String, Map<String, String>> old = volumeOptions(before);
    List<String> warnings = new ArrayList<>();
    volumeOptions(after)
        .forEach((volume, options) -> {
          if (!options.isEmpty() && !options.equals(old.getOrDefault(volume, options))) {
            warnings.add(
                "volume %s keeps its old options on each node where it exists: use another name, or remove the volume there"
                    .formatted(IgnoredFields.sanitize(volume)));
          }
        });
    return warnings;
  }

  private static Map<String, Map<String, String>> volumeOptions(ServiceSpec spec) {
    Map<String, Map<String, String>> options = new TreeMap<>();
    for (Mount mount : spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty()) {
      if (is(mount, MountType.VOLUME) && !mount.source().orElse("").isEmpty()) {
        options.put(
            mount.source().orElseThrow(),
            mount
                .volumeOptions()
                .flatMap(VolumeOptions::driverConfig)
                .flatMap(Driver::options)
                .orElse(Map.of()));
      }
    }
    return options;
  }

  private void task(TaskSpec task) {
    ignored.warnIf(task.pluginSpec().isPresent(), TASK + "PluginSpec", "the task is a container");
    ignored.warnIf(
        task.networkAttachmentSpec().isPresent(),
        TASK + "NetworkAttachmentSpec",
        "the task is a container");
    ignored.warnIf(
        task.placementOrDefault().preferencesOrEmpty().stream()
            .map(one -> one.spread().flatMap(SpreadOver::spreadDescriptor).orElse(""))
            .anyMatch(descriptor -> !SpreadRanker.isLabel(descriptor)),
        "a placement preference",
        "spread over node.labels.NAME or engine.labels.NAME");
    if (task.reservations().genericOrEmpty().stream()
        .anyMatch(GenericResource.NamedResourceSpec.class::isInstance)) {
      ignored.add("no node takes a task that reserves a generic resource by name: give a number");
    }
  }

  private void container(ContainerSpec container) {
    oneOf(container.isolation(), CONTAINER + "Isolation", "default", "process", "hyperv");
    container.privileges().ifPresent(this::privileges);
    for (Mount mount : container.mountsOrEmpty()) {
      ignored.warnIf(
          mount.imageOptions().isPresent(),
          CONTAINER + "Mounts.ImageOptions",
          "a task cannot mount an image");
      ignored.warnIf(
          mount.clusterOptions().isPresent() && !mount.isCluster(),
          CONTAINER + "Mounts.ClusterOptions",
          "the mount has another type");
    }
    Optional<String> credentials =
        container.privileges().flatMap(Privileges::credentialSpec).flatMap(CredentialSpec::config);
    ignored.warnIf(
        container.configsOrEmpty().stream()
            .anyMatch(used -> used.runtime().isPresent() && !used.configId().equals(credentials)),
        CONTAINER + "Configs.Runtime",
        "only a credential spec uses it; give the config a File");
  }

  private void privileges(Privileges privileges) {
    String prefix = CONTAINER + "Privileges.";
    Optional<String> seccomp = privileges.seccomp().flatMap(SeccompOptions::mode);
    oneOf(seccomp, prefix + "Seccomp.Mode", "default", "unconfined", "custom");
    ignored.warnIf(
        seccomp.equals(Optional.of("custom"))
            != isSet(privileges.seccomp().flatMap(SeccompOptions::profile), _ -> true),
        prefix + "Seccomp",
        "the mode custom and a profile need each other");
    oneOf(
        privileges.appArmor().flatMap(profile -> profile.mode()),
        prefix + "AppArmor.Mode",
        "default",
        "disabled");
  }

  private void port(PortConfig port) {
    ignored.warnIf(
        isSet(port.protocol(), text -> PortProtocol.fromApi(text).isEmpty()),
        PORTS + "Protocol",
        "use one of tcp, udp, sctp");
    ignored.warnIf(
        isSet(port.publishMode(), text -> PublishMode.fromApi(text).isEmpty()),
        PORTS + "PublishMode",
        "use one of ingress, host");
    ignored.warnIf(
        port.targetPortOrZero() == 0
            || Math.max(port.targetPortOrZero(), port.publishedPortOrZero()) > HIGHEST_PORT,
        "a published port",
        "use ports from 1 to " + HIGHEST_PORT);
  }

  private void oneOf(Optional<String> text, String path, String... allowed) {
    ignored.warnIf(
        isSet(text, value -> !List.of(allowed).contains(value)),
        path,
        "use one of " + String.join(", ", allowed));
  }

  private static boolean isSet(Optional<String> text, Predicate<String> test) {
    return text.filter(value -> !value.isEmpty()).filter(test).isPresent();
  }

  private static boolean is(Mount mount, MountType type) {
    return mount.kind().equals(Optional.of(type));
  }

  private static Set<Optional<String>> targets(List<NetworkAttachmentConfig> networks) {
    return networks.stream().map(NetworkAttachmentConfig::target).collect(Collectors.toSet());
  }
}
