package dev.waggle.agent.app;

import dev.waggle.node.DiskSpace;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Warns before the disk of the data directory, or that of the engine's images, is full. A warning
 * has no current figure, so it stays the same while the disk fills. Confined to the loop's thread.
 */
final class DiskWatch {
  private static final Logger LOG = System.getLogger(DiskWatch.class.getName());
  private static final long EVERY_MILLIS = 5_000;
  private static final long MB = 1_000_000;

  private final Path data;
  private final Function<Path, Optional<Space>> measure;
  private List<String> warnings = List.of();
  private long checkAtMillis = Long.MIN_VALUE;

  /** Of one file system, in bytes. */
  record Space(long free, long size) {}

  DiskWatch(Path data, Function<Path, Optional<Space>> measure) {
    this.data = data;
    this.measure = measure;
  }

  /** Empty for a directory that this process cannot see, as the engine's from a container. */
  static Optional<Space> measure(Path directory) {
    OptionalLong free = DiskSpace.free(directory);
    return free.isEmpty()
        ? Optional.empty()
        : Optional.of(new Space(free.getAsLong(), directory.toFile().getTotalSpace()));
  }

  /** For the node's status. */
  List<String> warnings(Optional<Path> engineRoot, long nowMillis) {
    if (nowMillis >= checkAtMillis) {
      checkAtMillis = nowMillis + EVERY_MILLIS;
      warnings = check(engineRoot);
    }
    return warnings;
  }

  private List<String> check(Optional<Path> engineRoot) {
    List<String> found = new ArrayList<>();
    Optional<Space> own = measure.apply(data);
    own.flatMap(space -> warning(data, space)).ifPresent(found::add);
    engineRoot
        .flatMap(
            root ->
                measure
                    .apply(root)
                    .filter(space -> found.isEmpty() || !isSameDisk(space, own))
                    .flatMap(space -> warning(root, space)))
        .ifPresent(
            warning -> {
              found.add(warning);
              // The manager WAR, which every node has, logs the data directory's warning.
              if (!warnings.contains(warning)) {
                LOG.log(Level.WARNING, "{0}", warning);
              }
            });
    return List.copyOf(found);
  }

  private static boolean isSameDisk(Space one, Optional<Space> other) {
    return other.filter(space -> space.size() == one.size()).isPresent();
  }

  private static Optional<String> warning(Path directory, Space space) {
    long low = DiskSpace.lowMark(space.size());
    if (space.free() >= low) {
      return Optional.empty();
    }
    String state = space.free() < MB ? "is full" : "has less than " + low / MB + " MB free";
    return Optional.of("the disk of " + directory + " " + state + ": free some space");
  }
}
