package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackFields;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.policy.VolumeRules;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.service.ResourceRequirements;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.validation.SpecNormalizer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes from a spec what a key may change. All that is left is fixed, so a new field is fixed
 * until it is named here.
 */
record FixedFields(Ownership own) {
  /** The spec that a new service is compared with. */
  static final ServiceSpec NOTHING =
      ServiceSpec.of(
          "nothing",
          TaskSpec.EMPTY.withContainerSpec(TaskSpec.EMPTY.containerOrEmpty()),
          new ServiceMode.Replicated(Optional.empty()));

  /** For health check, replicas and schedule. The last two are written by each deploy. */
  private static final Set<String> FREE_LABELS =
      Stream.of(
              Label.REPLACE_UNHEALTHY,
              Label.SITE_CHECK,
              Label.SITE_GRACE,
              Label.AUTOSCALE,
              Label.AUTOSCALE_CPU,
              Label.AUTOSCALE_MEMORY,
              Label.AUTOSCALE_DOWN_AFTER,
              Label.CRON,
              Label.CRON_ZONE,
              Label.CRON_OVERLAP,
              Label.CRON_LATE,
              Label.CRON_ALIAS,
              Label.CRON_VERIFY,
              Label.TIMEOUT,
              Label.OWN_NAMES,
              Label.VOLUMES_BINDS)
          .map(Label::key)
          .collect(Collectors.toUnmodifiableSet());

  /** A deploy takes the current version of an external secret or config. */
  private static final Optional<String> NO_ID = Optional.empty();

  /** What a deploy writes to keep data. Other values may lose it. */
  private static final Map<String, List<String>> KEEPS_DATA =
      Map.of(
          Label.VOLUMES.key(), List.of(VolumeRules.PINNED),
          Label.VOLUMES_ANONYMOUS.key(), List.of(VolumeRules.KEEP, VolumeRules.SHARED));

  /** Names the fixed fields that differ, as a plan does. */
  List<String> differing(ServiceSpec deployed, ServiceSpec wanted) {
    return StackFields.of(of(deployed), of(wanted)).stream().map(StackPlan.Field::name).toList();
  }

  /** Names them without their entries, so that no limit leaves one out. */
  List<String> allDiffering(ServiceSpec one, ServiceSpec other) {
    return StackFields.coarse(of(one), of(other)).stream().map(StackPlan.Field::name).toList();
  }

  /** As {@link #differing}, without what each run leaves out of its service, or adds to it. */
  List<String> differingInRun(ServiceSpec deployed, ServiceSpec run) {
    TaskSpec task = Stopped.start(deployed).taskTemplateOrEmpty();
    TaskSpec runs = run.taskTemplateOrEmpty();
    ContainerSpec container = task.containerOrEmpty();
    List<String> constraints = task.placementOrDefault().constraintsOrEmpty();
    boolean logsNothing = runs.logDriver().flatMap(Driver::name).equals(Optional.of("none"));
    TaskSpec expected =
        task.withLogDriver(logsNothing ? runs.logDriver() : task.logDriver())
            .withNetworks(
                task.networksOrEmpty().stream()
                    .map(on -> on.withAliases(Optional.empty()))
                    .toList())
            .withContainerSpec(
                container
                    .withHostname(Optional.empty())
                    .withMounts(
                        container.mountsOrEmpty().stream()
                            .map(m -> ofFirstSlot(deployed, m))
                            .toList()));
    // Further constraints only choose among the nodes that the service may run on.
    TaskSpec actual =
        runs.withPlacement(
            runs.placementOrDefault()
                .withConstraints(
                    constraints.stream()
                        .filter(runs.placementOrDefault().constraintsOrEmpty()::contains)
                        .toList()));
    return differing(withRunOptions(deployed, expected), withRunOptions(run, actual));
  }

  private static Mount ofFirstSlot(ServiceSpec spec, Mount mount) {
    return mount.withSource(
        mount.source().map(_ -> LocalData.sourceOf(spec.nameOrEmpty(), mount, 1)));
  }

  /** The leader chooses a run's other labels. */
  private static ServiceSpec withRunOptions(ServiceSpec spec, TaskSpec task) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.keySet().retainAll(Set.of(Label.RUN.key()));
    return NOTHING.withLabels(labels).withTaskTemplate(task);
  }

  ServiceSpec of(ServiceSpec given) {
    ServiceSpec spec = SpecNormalizer.service(Stopped.start(given), () -> "");
    TaskSpec task = spec.taskTemplateOrEmpty();
    ServiceSpec fixed =
        spec.withName(NOTHING.name())
            .withLabels(labels(spec))
            .withMode(Optional.empty())
            .withUpdateConfig(Optional.empty())
            .withRollbackConfig(Optional.empty())
            .withTaskTemplate(
                task.withContainerSpec(task.containerSpec().map(this::container))
                    .withResources(task.resources().map(FixedFields::resources))
                    .withRestartPolicy(Optional.empty())
                    .withNetworks(without(task.networksOrEmpty(), own::isOwn)));
    return new Stack(own.state(), "").withNames(SpecNormalizer.service(fixed, () -> ""));
  }

  private Map<String, String> labels(ServiceSpec spec) {
    Map<String, String> labels = withoutStack(spec.labelsOrEmpty());
    labels.keySet().removeAll(FREE_LABELS);
    KEEPS_DATA.forEach((label, values) -> values.forEach(value -> labels.remove(label, value)));
    if (Labels.policies(spec).dependsOn().stream()
        .flatMap(name -> own.state().serviceNamed(name).stream())
        .map(Service::stack)
        .allMatch(Optional.of(own.key().stack())::equals)) {
      labels.remove(Label.DEPENDS_ON.key());
    }
    return labels;
  }

  private Map<String, String> withoutStack(Map<String, String> all) {
    Map<String, String> labels = new TreeMap<>(all);
    labels.remove(Labels.STACK, own.key().stack());
    return labels;
  }

  /** A generic resource is a device. */
  private static ResourceRequirements resources(ResourceRequirements all) {
    return all.withLimits(Optional.empty())
        .withSwapBytes(Optional.empty())
        .withMemorySwappiness(Optional.empty())
        .withReservations(
            all.reservations()
                .map(some ->
                    new Resources(
                        Optional.empty(),
                        Optional.empty(),
                        some.genericResources(),
                        some.extra())));
  }

  private ContainerSpec container(ContainerSpec all) {
    return all.withImage(Optional.empty())
        .withCommand(Optional.empty())
        .withArgs(Optional.empty())
        .withDir(Optional.empty())
        .withInit(Optional.empty())
        .withTty(Optional.empty())
        .withOpenStdin(Optional.empty())
        .withStopSignal(Optional.empty())
        .withStopGracePeriod(Optional.empty())
        .withEnv(Optional.empty())
        .withHealthcheck(Optional.empty())
        .withLabels(all.labels().map(this::withoutStack))
        .withHosts(
            all.hosts().map(lines -> without(lines, it -> it.startsWith(Ipv4.NOWHERE + " "))))
        .withMounts(without(all.mountsOrEmpty(), own::isOwn))
        .withSecrets(
            without(all.secretsOrEmpty(), this::isOwn).stream()
                .map(it -> new SecretReference(it.file(), NO_ID, it.secretName(), it.extra()))
                .toList())
        .withConfigs(
            without(all.configsOrEmpty(), this::isOwn).stream()
                .map(it ->
                    new ConfigReference(
                        it.file(), it.runtime(), NO_ID, it.configName(), it.extra()))
                .toList());
  }

  private boolean isOwn(SecretReference used) {
    return used.extra().equals(Extra.NONE)
        && used.secretId()
            .flatMap(id -> own.state().secrets().get(new SecretId(id)))
            .filter(secret -> own.isOwn(secret.spec()))
            .isPresent();
  }

  private boolean isOwn(ConfigReference used) {
    return used.extra().equals(Extra.NONE)
        && used.runtime().isEmpty()
        && used.configId()
            .flatMap(id -> own.state().configs().get(new ConfigId(id)))
            .filter(config -> own.isOwn(config.spec()))
            .isPresent();
  }

  private static <T> List<T> without(List<T> all, Predicate<T> isFree) {
    return all.stream().filter(isFree.negate()).toList();
  }
}
