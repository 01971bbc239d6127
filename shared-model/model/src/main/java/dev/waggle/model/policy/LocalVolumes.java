package dev.waggle.model.policy;

import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import dev.waggle.model.spec.volume.VolumeOptions;
import dev.waggle.model.validation.GoText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The volumes whose data lies on the disk of a task's node. */
public final class LocalVolumes {
  private static final Pattern NON_LOCAL_TYPES =
      Pattern.compile("nfs4?|cifs|smb3?|ceph|glusterfs|fuse\\..*|tmpfs");
  private static final Pattern SLOT = Pattern.compile("\\{\\{-?\\s*\\.Task\\.Slot\\s*-?}}");
  private static final Pattern SERVICE = Pattern.compile("\\{\\{-?\\s*\\.Service\\.Name\\s*-?}}");

  private LocalVolumes() {}

  /** Whether the mount is a local volume, even an anonymous one or one on a host path or disk. */
  public static boolean isLocal(Mount mount) {
    String type = driver(mount).flatMap(Driver::options).orElse(Map.of()).getOrDefault("type", "");
    return isVolume(mount) && !usesPlugin(mount) && isLocalType(type);
  }

  /** Whether this {@code type} option of the {@code local} driver means the node's own disk. */
  public static boolean isLocalType(String type) {
    return !NON_LOCAL_TYPES.matcher(type).matches();
  }

  public static boolean usesPlugin(Mount mount) {
    return isVolume(mount)
        && !List.of("", "local").contains(driver(mount).flatMap(Driver::name).orElse(""));
  }

  private static boolean isVolume(Mount mount) {
    return mount.kind().equals(Optional.of(MountType.VOLUME));
  }

  private static Optional<Driver> driver(Mount mount) {
    return mount.volumeOptions().flatMap(VolumeOptions::driverConfig);
  }

  private static Stream<String> names(String service, TaskSpec task, long slot) {
    return task.containerOrEmpty().mountsOrEmpty().stream()
        .filter(LocalVolumes::isLocal)
        .map(mount -> source(service, mount, slot))
        .filter(name -> !name.isEmpty());
  }

  /** Returns the mount's source, with the slot and service name templates expanded. */
  public static String source(String service, Mount mount, long slot) {
    String source = mount.source().orElse("");
    return source.contains("{{")
        ? SERVICE
            .matcher(SLOT.matcher(source).replaceAll(Long.toString(slot)))
            .replaceAll(Matcher.quoteReplacement(service))
        : source;
  }

  /** The host path of a volume with the options {@code o=bind} and {@code device=PATH}. */
  static Optional<String> boundDirectory(Mount mount) {
    Map<String, String> options = driver(mount).flatMap(Driver::options).orElse(Map.of());
    return Optional.ofNullable(options.get("device"))
        .filter(
            path ->
                path.startsWith("/")
                    && !path.contains("{{")
                    && options.getOrDefault("o", "").contains("bind"))
        .map(LocalData::normalized);
  }

  /** Refuses a service that has nothing to pin, or a volume that cannot be pinned. */
  static void check(ServiceSpec spec, boolean hasOtherData) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    List<String> names = names("service", task, 1).toList();
    BadValue.unless(
        hasOtherData || !names.isEmpty(),
        "the service mounts no named volume on its node's own disk, and no writable bind");
    for (String name : names) {
      BadValue.unless(
          Labels.isVolumeName(name),
          "the volume "
              + GoText.quoted(LabelFault.shown(name))
              + " cannot be pinned: its name may have no other templates than {{.Task.Slot}} and {{.Service.Name}}");
    }
    // The first slot of a job is 0, which the template shows as the node's id.
    BadValue.unless(
        !spec.isJob() || names.equals(names("service", task, 2).toList()),
        "the volume of a job cannot have {{.Task.Slot}} in its name");
  }
}
