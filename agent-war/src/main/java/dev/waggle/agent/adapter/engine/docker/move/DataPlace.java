package dev.waggle.agent.adapter.engine.docker.move;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.move.VolumeEngine.LocalVolume;
import dev.waggle.agent.adapter.engine.host.HostPaths;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.protocol.data.MoveStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Where this node has, or would have, a volume or a bound path. Used for one step of a move. */
final class DataPlace {
  static final DateTimeFormatter SET_ASIDE =
      DateTimeFormatter.ofPattern("'.before-move-'yyyyMMdd-HHmmss", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private static final String NETWORK = "network";
  private static final int STICKY = 01000;
  private static final int WRITABLE_BY_OTHERS = 0022;

  private final HostPaths files = HostPaths.ofThisProcess();
  private final VolumeEngine engine;
  private final String name;
  private final Optional<LocalVolume> volume;

  /** The path as users write it; empty for a volume in the engine's own directory. */
  private final Optional<String> bound;

  private final Path path;

  DataPlace(VolumeEngine engine, MoveStep step, Path dataDir) throws IOException {
    this.engine = engine;
    name = step.name();
    Path dataRoot = real(engine.dataRoot());
    refuseIf(
        isVolume() ? !Labels.isVolumeName(name) : step.path().isEmpty(),
        "it is neither a volume nor a path");
    volume = isVolume() ? engine.volume(name) : Optional.empty();
    Optional<String> directory = volume.isPresent() ? volume.get().directory() : step.path();
    refuseIf(
        volume.isPresent() && directory.isEmpty(),
        "the volume is on a device, a file server or a plugin: attach that to the new node, and move the pin by its label");
    refuseIf(
        step.path().isPresent() && !step.path().equals(directory),
        "the volume here does not bind "
            + step.path().orElse("")
            + " as its service says: make them agree");
    bound = volume.map(LocalVolume::isBound).orElse(true) ? directory : Optional.empty();
    path = real(directory.map(Path::of).orElse(dataRoot.resolve("volumes/" + name + "/_data")));
    refuseIf(
        LocalData.isSystemPath(path.toString())
            || dataRoot.startsWith(path)
            || LocalData.overlap(dataDir.toFile().getCanonicalPath(), path.toString()),
        path
            + " holds files of the system, the engine or this node: bind a directory that has only the data");
    for (String mount : files.mountPoints()) {
      refuseIf(mount.startsWith(path + "/"), mount + " is mounted inside it: unmount that");
    }
  }

  /** The path without symbolic links. A link stays, and the data is where it points. */
  Path path() {
    return path;
  }

  boolean exists() {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }

  MoveStep.Source describe(long bytes) throws IOException {
    return new MoveStep.Source(
        bytes,
        path.toString(),
        identity(),
        volume.map(LocalVolume::labels).orElse(Map.of()),
        volume.filter(LocalVolume::hasOptions).isPresent(),
        Parents.of(path));
  }

  private String identity() {
    HostPath found = files.inspect(path.toString());
    return found.network() ? NETWORK : found.identity();
  }

  private static boolean mayBeSame(String identity, String other) {
    return identity.equals(other) || identity.equals(NETWORK) || other.equals(NETWORK);
  }

  void requireCanTake(MoveStep.Source source) {
    refuseIf(
        exists() && mayBeSame(identity(), source.identity()),
        "both nodes may see the same storage: if so, move the pin by its label, and else rename it on this node");
    refuseIf(
        files.mountPoints().contains(path.toString()),
        path
            + " is a mount point, which cannot be replaced: mount the disk elsewhere, and make this path a symbolic link to a directory on it");
    refuseIf(
        source.hasOptions() && volume.isEmpty() && bound.isEmpty(),
        "the volume has driver options: first create it on this node, with \"docker volume create --opt\"");
  }

  /** Refuses while a container runs that has such a mount of the data. */
  void requireUnused(BiPredicate<DataUser, UsedMount> matters) {
    Predicate<DataUser> uses =
        user ->
            user.mounts().stream()
                .anyMatch(mount -> matters.test(user, mount) && reaches(user, mount));
    List<DataUser> users = engine.runningContainers(uses);
    if (!users.isEmpty()) {
      throw EngineFailure.fatal(
          "the container " + users.getFirst().name() + " uses it: stop that container");
    }
  }

  /**
   * Monitors and backup tools mount directories far above the data, and must not hold up a move.
   */
  private boolean reaches(DataUser user, UsedMount mount) {
    String source = mount.source();
    boolean countsAbove =
        mount.writable() && user.task().isEmpty() && !LocalData.isSystemPath(source);
    return Stream.of(name, bound.orElse(name), path.toString())
        .anyMatch(data ->
            LocalData.isWithin(source, data) || (countsAbove && data.startsWith(source + "/")));
  }

  /** A directory from which a rename reaches the place. If possible, only root can change it. */
  Path stagingParent() throws IOException {
    Path parent = existingParent(path);
    // A starting engine takes each directory beside its volumes for another one.
    if (volume.isEmpty() && bound.isEmpty() && !isTopOfDisk(parent)) {
      parent = existingParent(parent);
    }
    while (bound.isPresent() && !isOnlyRoots(parent) && !isTopOfDisk(parent)) {
      parent = existingParent(parent);
    }
    return parent;
  }

  private boolean isTopOfDisk(Path directory) throws IOException {
    return files.mountPoints().contains(directory.toString())
        || !Files.getAttribute(directory, "unix:dev")
            .equals(Files.getAttribute(existingParent(directory), "unix:dev"));
  }

  /** Whether only root can replace the file, or root's entries in it. */
  private static boolean isOnlyRoots(Path file) throws IOException {
    int mode = (int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(0)
        && (Files.isSymbolicLink(file) || (mode & WRITABLE_BY_OTHERS) == 0 || (mode & STICKY) != 0)
        && (file.getParent() == null || isOnlyRoots(existingParent(file)));
  }

  /** The volume or path to which the present data would be renamed; empty if there is none. */
  Optional<String> asideName() throws IOException {
    boolean isOccupied = exists();
    if (Files.isDirectory(path)) {
      try (Stream<Path> entries = Files.list(path)) {
        isOccupied = entries.findAny().isPresent();
      }
    }
    return isOccupied
        ? Optional.of((bound.isPresent() ? path : name) + SET_ASIDE.format(Instant.now()))
        : Optional.empty();
  }

  /** No rename here can replace a file, or a directory that has entries. */
  Optional<String> replaceWith(Path copy, MoveStep.Source source) throws IOException {
    boolean isDirectory = Files.isDirectory(copy, LinkOption.NOFOLLOW_LINKS);
    refuseIf(
        !isDirectory && (isVolume() || !Files.isRegularFile(copy, LinkOption.NOFOLLOW_LINKS)),
        "the copy is a link or a special file");
    if (isVolume() && volume.isEmpty()) {
      engine.createVolume(
          name,
          source.labels(),
          bound
              .map(device -> Map.of("type", "none", "o", "bind", "device", device))
              .orElse(Map.of()));
    }
    Optional<String> aside = asideName();
    if (aside.isPresent() && bound.isPresent()) {
      Files.move(path, Path.of(aside.get()));
    } else if (aside.isPresent()) {
      engine.createVolume(aside.get(), Map.of(), Map.of());
      String directory = engine.volume(aside.get()).flatMap(LocalVolume::directory).orElseThrow();
      Files.move(path, Path.of(directory), StandardCopyOption.ATOMIC_MOVE);
    }

    Parents.create(path, source.parents());
    if (isDirectory) {
      Files.move(copy, path, StandardCopyOption.ATOMIC_MOVE);
    } else {
      if (Files.isDirectory(path)) {
        Files.delete(path); // the engine creates a missing source as a directory
      }
      Files.move(copy, path);
    }
    return aside;
  }

  private boolean isVolume() {
    return !name.startsWith("/");
  }

  /** Follows only root's links, or a user could choose what root reads and replaces. */
  private static Path real(Path path) throws IOException {
    Path real = Path.of("/");
    for (Path part : path) {
      refuseIf(
          Files.exists(real) && !Files.isDirectory(real), real + " is no directory: rename it");
      real = real.resolve(part).normalize();
      if (Files.isSymbolicLink(real)) {
        refuseIf(!Files.exists(real), real + " is a broken link: create its target");
        refuseIf(
            !isOnlyRoots(real),
            "other users than root can change the link "
                + real
                + ": give it and its parents to root");
        // Parsing drops a trailing slash, which would hide the next link.
        real = real(real.resolveSibling(Files.readSymbolicLink(real).toString()));
      }
    }
    return real;
  }

  static Path existingParent(Path path) {
    Path parent = Objects.requireNonNull(path.getParent());
    return Files.exists(parent, LinkOption.NOFOLLOW_LINKS) ? parent : existingParent(parent);
  }

  static void refuseIf(boolean condition, String reason) {
    if (condition) {
      throw EngineFailure.fatal(reason);
    }
  }
}
