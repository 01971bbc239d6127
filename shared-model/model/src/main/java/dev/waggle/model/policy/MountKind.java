package dev.waggle.model.policy;

import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import dev.waggle.model.spec.volume.VolumeOptions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Where a mount keeps its data. {@code DataAnswersTest} shows what follows from each kind. */
public enum MountKind {
  /** A named volume on the node's disk. It can be pinned. */
  VOLUME,
  /** The same, but labelled {@code per-node}, or with a name that fits no pin's label. */
  UNPINNABLE_VOLUME,
  TEMPLATED_VOLUME,
  ANONYMOUS,
  /** A bind that can be pinned. */
  PATH,
  /** A bind whose source is a template, or relative. */
  UNPINNABLE_PATH,
  SYSTEM_PATH,
  SOCKET,
  /** A volume of the {@code local} driver that is on a file server, or in memory. */
  OFF_DISK,
  PLUGIN,
  CLUSTER,
  OTHER;

  private static final Pattern OFF_DISK_TYPES =
      Pattern.compile("nfs4?|cifs|smb3?|ceph|glusterfs|fuse\\..*|tmpfs");

  /** Returns the kind of the mount as it is written, with its templates. */
  public static MountKind of(Mount mount) {
    return of(mount, mount.source().orElse(""));
  }

  /** Returns the kind of the mount for a task, in which its source expands to this one. */
  public static MountKind of(Mount mount, String source) {
    return switch (mount.kind().orElse(MountType.TMPFS)) {
      case VOLUME -> ofVolume(mount, source);
      case BIND -> ofBind(source);
      case CLUSTER -> CLUSTER;
      case TMPFS, NPIPE, IMAGE -> OTHER;
    };
  }

  private static MountKind ofVolume(Mount mount, String name) {
    if (!List.of("", "local").contains(mount.driver().flatMap(Driver::name).orElse(""))) {
      return PLUGIN;
    } else if (!isLocalType(mount.driverOption("type"))) {
      return OFF_DISK;
    } else if (name.isEmpty() || name.contains("{{")) {
      return name.isEmpty() ? ANONYMOUS : TEMPLATED_VOLUME;
    }
    Map<String, String> labels =
        mount.volumeOptions().flatMap(VolumeOptions::labels).orElse(Map.of());
    boolean isCache = Label.VOLUMES.is(labels, VolumeRules.PER_NODE);
    return isCache || !Labels.isVolumeName(name) ? UNPINNABLE_VOLUME : VOLUME;
  }

  private static MountKind ofBind(String source) {
    boolean isFixed = source.startsWith("/") && !source.contains("{{");
    if (isFixed && !LocalData.isSystemPath(LocalData.normalized(source))) {
      return PATH;
    }
    return source.endsWith(".sock") ? SOCKET : isFixed ? SYSTEM_PATH : UNPINNABLE_PATH;
  }

  /** Whether this {@code type} option of the {@code local} driver means the node's own disk. */
  public static boolean isLocalType(String type) {
    return !OFF_DISK_TYPES.matcher(type).matches();
  }

  public boolean isLocalVolume() {
    return List.of(VOLUME, UNPINNABLE_VOLUME, TEMPLATED_VOLUME, ANONYMOUS).contains(this);
  }

  public boolean isBind() {
    return List.of(PATH, UNPINNABLE_PATH, SYSTEM_PATH, SOCKET).contains(this);
  }
}
