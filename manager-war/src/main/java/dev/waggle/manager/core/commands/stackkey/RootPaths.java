package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.spec.volume.Mount;
import java.util.Optional;
import java.util.regex.Pattern;

/** Says which of a node's paths make root of the code that mounts them. */
record RootPaths(Stack stack) {
  /** What is below a home, or in a directory of the top that is not the system's. */
  private static final Pattern DATA =
      Pattern.compile(
          "(/var/www|/var/backups/[^/]+|/(home|Users)/[^/]+/[^/]+|/(root|srv|opt|mnt|media)/[^/]+"
              + "|/(?!(bin|boot|dev|etc|home|lib\\w*|media|mnt|nix|opt|proc|root|run|sbin|snap|srv|sys|tmp|usr|var|Users)(/|$))[^/]+)(/.*)?");

  /** A dot leads elsewhere or to a user's keys, a template to any path, and root runs the rest. */
  private static final Pattern DOUBTFUL =
      Pattern.compile(
          ".*(/\\.|\\{\\{).*|.*\\.sock|(/opt/(waggle|containerd|cni)[^/]*|(/root|/home/[^/]+)/bin)(/.*)?");

  private static final Pattern PUBLIC =
      Pattern.compile("/etc/(localtime|timezone)|/(usr/share/zoneinfo|etc/ssl/certs)(/[\\w/+-]*)?");

  /** Returns the path or device that a mount has from its node. */
  static Optional<String> of(Service service, Mount mount) {
    MountKind kind = MountKind.of(mount);
    String source = LocalData.sourceOf(service.name(), mount, 1);
    if (kind.isBind() || (kind.isLocalVolume() && source.contains("{{"))) {
      return Optional.of(LocalData.normalized(source));
    }
    return Optional.of(LocalData.normalized(mount.driverOption("device")))
        .filter(device -> kind.isLocalVolume() && !device.isEmpty());
  }

  boolean isRoot(String path, boolean writable) {
    if (!writable && PUBLIC.matcher(path).matches()) {
      return false;
    }
    return !DATA.matcher(path).matches()
        || DOUBTFUL.matcher(path).matches()
        || (writable && (holdsMount(path) || holdsProject(path)));
  }

  /** Code could edit the Compose file that an administrator deploys next. */
  private boolean holdsProject(String directory) {
    return stack.directory().filter(project -> LocalData.isWithin(project, directory)).isPresent();
  }

  /** Code could replace a mount's source below it by a link to any path of the node. */
  private boolean holdsMount(String directory) {
    return stack.state().services().stream()
        .flatMap(service ->
            Ownership.mounts(service.spec()).stream().flatMap(m -> of(service, m).stream()))
        .anyMatch(path -> path.startsWith(directory + "/"));
  }
}
