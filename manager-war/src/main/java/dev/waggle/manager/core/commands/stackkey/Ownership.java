package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.VolumeOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is a stack's own, and plain. The owner's label decides, never a name.
 *
 * @param before the stack before the key's write
 * @param state the state after it
 */
record Ownership(StackKey key, Stack before, ClusterState state, DataScan scan) {
  /** The specs that the stack has, or has had in a revision. */
  static Stream<ServiceSpec> specsEver(Stack stack) {
    return Stream.concat(
        stack.services().stream().map(Service::spec),
        stack.revisions().stream().flatMap(revision -> revision.content().services().stream()));
  }

  static List<Mount> mounts(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty();
  }

  /** The specs of the services outside the stack. */
  Stream<ServiceSpec> others() {
    return state.services().stream()
        .map(Service::spec)
        .filter(spec -> !key.owns(before.state(), spec.labelsOrEmpty()))
        .filter(spec -> !key.owns(state, spec.labelsOrEmpty()));
  }

  /**
   * Whether the key may give a new object this name. It must not take one that another stack will
   * want: {@code shop} and {@code shop_old} can both name {@code shop_old_data}.
   */
  boolean isFreeName(String name) {
    if (!name.startsWith(key.stack() + "_")) {
      return false;
    }
    int end = key.stack().length();
    while ((end = name.indexOf('_', end + 1)) > 0) {
      if (!new Stack(before.state(), name.substring(0, end)).isNew()) {
        return false;
      }
    }
    return true;
  }

  /** A driver fetches any value, and a registry secret is the login of all stacks. */
  boolean isOwn(PayloadSpec spec) {
    return before.owns(spec.labelsOrEmpty())
        && spec.driverName().isEmpty()
        && Labels.registry(spec).isEmpty();
  }

  /** On a network that others use, an alias would draw their requests. */
  boolean isOwn(NetworkAttachmentConfig on) {
    return on.driverOpts().isEmpty()
        && on.extra().isEmpty()
        && NetworkTargets.find(state, on)
            .map(Network::spec)
            .filter(spec -> before.owns(spec.labelsOrEmpty()) && !spec.isIngress())
            .filter(spec -> spec.configFrom().isEmpty())
            .map(spec -> spec.driverConfiguration().flatMap(Driver::name))
            .filter(driver -> driver.stream().allMatch(OverlayLabels.DRIVER::equals))
            .isPresent()
        && others()
            .flatMap(spec -> spec.taskNetworks().stream())
            .noneMatch(other -> other.target().equals(on.target()));
  }

  /** A pin names no owner, so a volume is the stack's if it has it already, or nobody has. */
  boolean isOwn(Mount mount) {
    if (!isPlain(mount)) {
      return false;
    }
    String name = mount.source().orElse("");
    return name.isEmpty()
        || (!isMountedByOthers(name)
            && (isMounted(name) || (isUnclaimed(name) && scan.isGone(before.state(), data(name)))));
  }

  /** Whether the volume would be the stack's, had all nodes said that they do not have it. */
  boolean lacksAnswer(Mount mount) {
    String name = mount.source().orElse("");
    return isPlain(mount)
        && !isMountedByOthers(name)
        && isUnclaimed(name)
        && scan.covers(data(name))
        && scan.of(before.state(), data(name)).filled().isEmpty()
        && !scan.inventory().silent().isEmpty();
  }

  /** Whether a new service would get the anonymous volumes that one of its name has left. */
  boolean inheritsVolumes(String service) {
    return specsEver(before).noneMatch(spec -> spec.nameOrEmpty().equals(service))
        && Stream.concat(
                before.state().nodes().stream().flatMap(node -> Labels.pins(node.spec()).stream()),
                scan.inventory().reports().values().stream()
                    .flatMap(report -> report.volumes().stream())
                    .map(copy -> copy.name()))
            .anyMatch(volume -> volume.startsWith(service + "."));
  }

  private boolean isUnclaimed(String name) {
    return isFreeName(name) && !VolumePins.of(before.state()).isPinned(data(name));
  }

  private boolean isMountedByOthers(String name) {
    return others()
        .flatMap(spec -> DataClaims.mounted(spec).stream().map(LocalData::source))
        .anyMatch(name::equals);
  }

  /** An external volume counts only while it is mounted writable: that may have been taken back. */
  private boolean isMounted(String name) {
    Stream<Mount> writable =
        before.services().stream()
            .flatMap(service -> mounts(service.spec()).stream())
            .filter(Mount::isWritable);
    Stream<Mount> declared =
        specsEver(before)
            .flatMap(spec -> mounts(spec).stream())
            .filter(mount -> before.owns(labels(mount)));
    return Stream.concat(writable, declared)
        .anyMatch(mount -> isPlain(mount) && mount.source().equals(Optional.of(name)));
  }

  /** A local volume without a template or options. */
  private boolean isPlain(Mount mount) {
    Map<String, String> labels = labels(mount);
    Mount bare = mount.withVolumeOptions(Optional.empty());
    return List.of(MountKind.VOLUME, MountKind.ANONYMOUS).contains(MountKind.of(mount))
        && (labels.isEmpty() || labels.equals(Map.of(Labels.STACK, key.stack())))
        && mount.volumeOptions().stream().allMatch(Ownership::isPlain)
        && bare.equals(
            new Mount(
                mount.type(),
                mount.source(),
                mount.target(),
                mount.readOnly(),
                mount.consistency(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Extra.NONE));
  }

  private static boolean isPlain(VolumeOptions options) {
    Optional<Driver> local =
        options
            .driverConfig()
            .map(driver -> new Driver(driver.name(), Optional.empty(), Extra.NONE));
    return options.equals(
        new VolumeOptions(options.noCopy(), options.labels(), Optional.empty(), local, Extra.NONE));
  }

  private static Map<String, String> labels(Mount mount) {
    return mount.volumeOptions().flatMap(VolumeOptions::labels).orElse(Map.of());
  }

  private static LocalData data(String volume) {
    return LocalData.volume(volume);
  }
}
