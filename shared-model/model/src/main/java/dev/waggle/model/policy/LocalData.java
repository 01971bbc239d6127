package dev.waggle.model.policy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A named local volume or a bind, as a task mounts it.
 *
 * @param key the suffix of the node label that pins it: the volume's name, or one from the path
 * @param source the volume's name, or the bind's path
 * @param path the host path of a bind, or of a volume whose options bind a directory
 */
public record LocalData(
    String key, String source, Optional<String> path, String target, boolean writable) {
  private static final String PATH = "path.";
  private static final Pattern PATH_KEY = Pattern.compile("path\\.[\\w-]*-\\p{XDigit}{12}");
  private static final Pattern SLOT = Pattern.compile("\\{\\{-?\\s*\\.Task\\.Slot\\s*-?}}");
  private static final Pattern SERVICE = Pattern.compile("\\{\\{-?\\s*\\.Service\\.Name\\s*-?}}");
  private static final Pattern SET_ASIDE_NAME =
      Pattern.compile(".*[^/]\\.before-move-\\d{8}-\\d{6}");
  private static final int MAX_STEM = 40;

  /** System paths are never pinned: a task wants those of whichever node it runs on. */
  private static final Pattern SYSTEM_PATHS =
      Pattern.compile(
          "/(proc|sys|dev|run|boot|bin|sbin|lib|lib64|usr/(s?bin|lib|share/zoneinfo)|etc/ssl/certs|var/run|var/lib/docker/containers)(/.*)?"
              + "|/(|etc|tmp|usr|usr/src|var|var/log|var/lib/docker|var/lib/docker/volumes)|.*\\.sock"
              + "|/etc/(localtime|timezone|hosts|hostname|passwd|group|machine-id|os-release|resolv\\.conf)");

  /** Returns the mounts of a task in this slot that can be pinned. */
  public static List<LocalData> of(String service, TaskSpec task, long slot) {
    return task.containerOrEmpty().mountsOrEmpty().stream()
        .flatMap(mount -> of(service, mount, slot).stream())
        .toList();
  }

  public static Optional<LocalData> of(String service, Mount mount, long slot) {
    String source = sourceOf(service, mount, slot);
    String target = mount.target().orElse("");
    return switch (MountKind.of(mount, source)) {
      case VOLUME ->
          Optional.of(
              new LocalData(source, source, boundDirectory(mount), target, mount.isWritable()));
      case PATH -> {
        String path = normalized(source);
        yield Optional.of(
            new LocalData(
                PATH + nameOf(path), path, Optional.of(path), target, mount.isWritable()));
      }
      default -> Optional.empty();
    };
  }

  /** Returns the mount's source, with the slot and service name templates expanded. */
  public static String sourceOf(String service, Mount mount, long slot) {
    String source = mount.source().orElse("");
    return source.contains("{{")
        ? SERVICE
            .matcher(SLOT.matcher(source).replaceAll(Long.toString(slot)))
            .replaceAll(Matcher.quoteReplacement(service))
        : source;
  }

  /** The host path of a volume with the options {@code o=bind} and {@code device=PATH}. */
  private static Optional<String> boundDirectory(Mount mount) {
    String path = mount.driverOption("device");
    return path.startsWith("/") && !path.contains("{{") && mount.driverOption("o").contains("bind")
        ? Optional.of(normalized(path))
        : Optional.empty();
  }

  public static LocalData volume(String name) {
    return new LocalData(name, name, Optional.empty(), "", true);
  }

  public static LocalData path(String path) {
    return new LocalData(PATH + nameOf(path), path, Optional.of(path), "", true);
  }

  /** The volume of this name, or the bind of this absolute path. */
  public static LocalData named(String source) {
    return source.startsWith("/") ? path(normalized(source)) : volume(source);
  }

  public static boolean isSystemPath(String path) {
    return SYSTEM_PATHS.matcher(path).matches();
  }

  public static boolean isKeyOfPath(String key) {
    return PATH_KEY.matcher(key).matches();
  }

  /** Removes repeated and trailing slashes. */
  public static String normalized(String path) {
    return path.contains("//") || path.endsWith("/")
        ? path.replaceAll("/+", "/").replaceAll("(?<=.)/$", "")
        : path;
  }

  /** Derives a name from a path. Labels and volume names store it, so never change the rule. */
  static String nameOf(String path) {
    String stem = path.substring(path.lastIndexOf('/') + 1).replaceAll("[^\\w-]", "-");
    return stem.substring(0, Math.min(stem.length(), MAX_STEM))
        + UUID.nameUUIDFromBytes(path.getBytes(UTF_8)).toString().substring(23);
  }

  /** Whether two sources are the same, or one is a directory that contains the other. */
  public static boolean overlap(String one, String other) {
    return isWithin(one, other) || isWithin(other, one);
  }

  /** Whether the path is the directory, or lies below it. */
  public static boolean isWithin(String path, String directory) {
    return (path + "/").startsWith(directory + "/");
  }

  /** The host path, or else the volume's name. */
  public String location() {
    return path.orElse(source);
  }

  /** Whether it has the name that a move gives to what it finds on its target. */
  public boolean isSetAside() {
    return SET_ASIDE_NAME.matcher(source).matches();
  }

  public boolean isBind() {
    return source.startsWith("/");
  }

  /** Such as {@code volume shop_data} or {@code path /srv/shop/pgdata}. */
  public String kindAndName() {
    return (isBind() ? "path " : "volume ") + source;
  }
}
