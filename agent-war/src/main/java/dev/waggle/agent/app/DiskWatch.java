package dev.waggle.agent.app;

import dev.waggle.model.object.node.DiskShortage;
import dev.waggle.node.DiskSpace;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Warns before the disk of the data directory, or one of the engine's, is full. A warning omits the
 * free space, so that its text is stable while the disk fills. Confined to the loop's thread.
 */
final class DiskWatch {
  private static final Logger LOG = System.getLogger(DiskWatch.class.getName());
  private static final long INTERVAL_MILLIS = 5_000;

  /** How long a node counts as full after something has waited for space. */
  private static final long FULL_MILLIS = 300_000;

  private static final long MB = 1_000_000;

  private final Path dataDir;
  private final Function<Path, Optional<Space>> measure;
  private List<String> warnings = List.of();
  private Optional<DiskShortage> measured = Optional.empty();
  private long checkAtMillis = Long.MIN_VALUE;
  private long fullUntilMillis = Long.MIN_VALUE;

  /** The free and total bytes of one file system. */
  record Space(long free, long size) {}

  DiskWatch(Path dataDir, Function<Path, Optional<Space>> measure) {
    this.dataDir = dataDir;
    this.measure = measure;
  }

  /** Returns empty for an invisible directory, such as the engine's from inside a container. */
  static Optional<Space> measure(Path directory) {
    OptionalLong free = DiskSpace.free(directory);
    return free.isEmpty()
        ? Optional.empty()
        : Optional.of(new Space(free.getAsLong(), directory.toFile().getTotalSpace()));
  }

  List<String> warnings(List<Path> engineDirs, long nowMillis) {
    if (nowMillis >= checkAtMillis) {
      checkAtMillis = nowMillis + INTERVAL_MILLIS;
      warnings = check(engineDirs);
    }
    return warnings;
  }

  /**
   * Returns the shortage as of the last {@link #warnings}. A wait is remembered, because it ends
   * when the task is passed on, and the next one must not come here.
   */
  Optional<DiskShortage> shortage(boolean isAwaited, long nowMillis) {
    if (isAwaited) {
      fullUntilMillis = nowMillis + FULL_MILLIS;
    }
    return nowMillis < fullUntilMillis ? Optional.of(DiskShortage.FULL) : measured;
  }

  private List<String> check(List<Path> engineDirs) {
    measured = Optional.empty();
    List<String> found = new ArrayList<>();
    Set<Long> sizes = new HashSet<>(); // one warning per disk, identified by its size
    for (Path directory : Stream.concat(Stream.of(dataDir), engineDirs.stream()).toList()) {
      Optional<Space> space = measure.apply(directory);
      space.ifPresent(this::noteShortage);
      Optional<String> warning = space.flatMap(it -> warning(directory, it));
      if (warning.isPresent() && sizes.add(space.orElseThrow().size())) {
        found.add(warning.get());
        // The manager WAR, which every node has, logs the data directory's warning.
        if (!directory.equals(dataDir) && !warnings.contains(warning.get())) {
          LOG.log(Level.WARNING, "{0}", warning.get());
        }
      }
    }
    return List.copyOf(found);
  }

  private void noteShortage(Space space) {
    if (space.free() < Math.min(DiskSpace.PULL_RESERVE_BYTES, DiskSpace.lowMark(space.size()))) {
      measured = Optional.of(DiskShortage.FULL);
    } else if (space.free() < Math.min(DiskSpace.IMAGE_RESERVE_BYTES, space.size() / 4)
        && measured.isEmpty()) {
      measured = Optional.of(DiskShortage.LOW);
    }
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
