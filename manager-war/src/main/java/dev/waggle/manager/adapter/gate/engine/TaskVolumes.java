package dev.waggle.manager.adapter.gate.engine;

import static dev.waggle.manager.adapter.gate.http.JsonTree.at;
import static dev.waggle.manager.adapter.gate.http.JsonTree.list;
import static dev.waggle.manager.adapter.gate.http.JsonTree.object;
import static dev.waggle.manager.adapter.gate.http.JsonTree.text;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * {@code VolumesFrom} a task's container. The agent mounts files there that are the task's alone:
 * secrets, configs, {@code /etc/hosts}, {@code /etc/resolv.conf}. The engine would hand them on,
 * and they would cover the new container's own. So the request names the task's other mounts
 * instead.
 */
final class TaskVolumes {
  private static final String TASK = "com.docker.swarm.task.id";

  private TaskVolumes() {}

  /**
   * Replaces tasks in {@code VolumesFrom} by explicit mounts. Returns whether it replaced any.
   *
   * @param volumeSources the inspected containers, by their entries in {@code VolumesFrom}
   * @param ownTargets the targets of the request's own mounts, which override inherited ones
   */
  static boolean expand(
      Map<String, @Nullable Object> host,
      Map<String, ?> volumeSources,
      Collection<String> ownTargets) {
    List<?> requested = list(host.get("VolumesFrom"));
    List<@Nullable Object> kept = new ArrayList<>();
    Map<String, Object> byTarget = new LinkedHashMap<>();
    for (Object entry : requested) {
      Object volumeSource = volumeSources.get(String.valueOf(entry));
      List<?> mounts = list(at(volumeSource, "Mounts"));
      String mode = String.valueOf(entry).replaceFirst("^[^:]*:?", "");
      // If two containers mount the same target, the later one wins.
      mounts.forEach(mount -> byTarget.remove(text(mount, "Destination")));
      if (!List.of("", "ro", "rw").contains(mode)
          || mounts.stream().noneMatch(mount -> isPrivate(mount, volumeSource))) {
        kept.add(entry);
        continue;
      }
      for (Object mount : mounts) {
        if (!isPrivate(mount, volumeSource)) {
          byTarget.put(
              text(mount, "Destination"), mountSpec(mount, volumeSource, mode.equals("ro")));
        }
      }
    }
    if (kept.size() == requested.size()) {
      return false;
    }
    ownTargets.forEach(target -> byTarget.remove(clean(target)));
    List<@Nullable Object> mounts = new ArrayList<>(list(host.get("Mounts")));
    mounts.addAll(byTarget.values());
    host.put("Mounts", mounts);
    host.put("VolumesFrom", kept);
    return true;
  }

  /** Whether the mount is a task's private file, kept in a directory named by the task's id. */
  private static boolean isPrivate(@Nullable Object mount, @Nullable Object volumeSource) {
    String task = text(volumeSource, "Config", "Labels", TASK);
    String source = text(mount, "Source");
    String directory = source.substring(0, source.lastIndexOf('/') + 1);
    return !task.isEmpty()
        && directory.endsWith("/" + task + "/")
        && source.substring(directory.length()).matches("[0-9]+|hosts|resolv\\.conf");
  }

  /** Returns the mount as the task requested it, but with a volume's actual name. */
  private static Object mountSpec(
      @Nullable Object mount, @Nullable Object volumeSource, boolean readOnly) {
    String target = text(mount, "Destination");
    Optional<?> requested =
        list(at(volumeSource, "HostConfig", "Mounts")).stream()
            .filter(one -> clean(text(one, "Target")).equals(target))
            .findFirst();
    Map<String, @Nullable Object> request = object(requested.orElse(null));
    request.put("Type", text(mount, "Type"));
    request.put("Target", target);
    request.put("ReadOnly", readOnly || !Boolean.TRUE.equals(at(mount, "RW")));
    if (text(mount, "Type").equals("volume")) {
      Map<String, @Nullable Object> options = object(request.get("VolumeOptions"));
      options.put("NoCopy", true);
      options.put("DriverConfig", Map.of("Name", text(mount, "Driver")));
      request.put("VolumeOptions", options);
      request.put("Source", text(mount, "Name"));
    } else if (requested.isEmpty()) {
      request.put("Source", text(mount, "Source"));
    }
    return request;
  }

  private static String clean(String target) {
    return Path.of("/", target).normalize().toString();
  }
}
