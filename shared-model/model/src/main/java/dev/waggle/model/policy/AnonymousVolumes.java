package dev.waggle.model.policy;

import dev.waggle.model.spec.volume.Mount;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names under which a slot keeps its anonymous volumes and its image's {@code VOLUME}s, such as
 * {@code shop_db.1.data-0a1b2c3d4e5f}. A manager cannot inspect images, so it uses the name prefix
 * to find the node labels (pins) that record where a slot's volumes are.
 */
public final class AnonymousVolumes {
  private static final Pattern NAME = Pattern.compile("([\\w-]+)\\.\\d+\\.[\\w-]*-\\p{XDigit}{12}");
  private static final Pattern ENGINE_NAME = Pattern.compile("[0-9a-f]{64}");

  private static final Pattern CACHE =
      Pattern.compile(
          "/([^/]*caches?|te?mp|node_modules|vendor|bundle|\\.?venv|site-packages)(/|$)"
              + "|^/(run|var/run|var/log)(/|$)"
              + "|/(dist|build|target|static|staticfiles|public|assets|\\.next|\\.nuxt)$");

  private AnonymousVolumes() {}

  public static String prefix(String service, long slot) {
    return service + "." + slot + ".";
  }

  public static String name(String service, long slot, String target) {
    return prefix(service, slot) + LocalData.nameOf(LocalData.normalized(target));
  }

  /** Returns the service's name, if the volume's name follows this scheme. */
  public static Optional<String> serviceOf(String volume) {
    Matcher name = NAME.matcher(volume);
    return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
  }

  /** Whether the name is one that an engine makes up for an anonymous volume. */
  public static boolean isEngineName(String volume) {
    return ENGINE_NAME.matcher(volume).matches();
  }

  public static boolean isOfSlot(String volume, String service, long slot) {
    return volume.startsWith(prefix(service, slot)) && serviceOf(volume).isPresent();
  }

  /**
   * Whether an image's {@code VOLUME} at this path holds no data. Images declare {@code /tmp} only
   * to keep its files out of the writable layer.
   */
  public static boolean isScratch(String target) {
    return LocalData.normalized(target).equals("/tmp");
  }

  /** Whether a task can do without what is at this path, or must get it from its own image. */
  public static boolean isCache(String target) {
    return CACHE.matcher(LocalData.normalized(target)).find();
  }

  public static boolean isAnonymous(Mount mount) {
    return MountKind.of(mount) == MountKind.ANONYMOUS;
  }
}
