package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.NetworkFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A file lock for nodes that share one kernel. Its holder maintains the mesh for all of them, and
 * records which tasks the mesh is ready for. When the holder exits, another node takes over.
 */
final class KernelLock {
  private static final Path RUN = Path.of("/run/waggle-networks");

  /** Holds the mesh's files for this network namespace. A reboot clears it. */
  static final Path DIRECTORY = RUN.resolve(namespace());

  private Optional<FileChannel> lockChannel = Optional.empty();

  boolean tryLock() {
    if (lockChannel.isPresent()) {
      return true;
    }
    try {
      for (Path part : List.of(RUN, DIRECTORY)) {
        Files.createDirectories(part);
        Files.setPosixFilePermissions(part, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
      FileChannel file =
          FileChannel.open(
              DIRECTORY.resolve("lock"),
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      try {
        lockChannel = Optional.ofNullable(file.tryLock()).map(_ -> file);
      } finally {
        if (lockChannel.isEmpty()) {
          file.close();
        }
      }
      return lockChannel.isPresent();
    } catch (IOException e) {
      throw new NetworkFailure("cannot lock " + DIRECTORY + ": " + e, e);
    }
  }

  /** Whether no node holds the lock, not even this one. */
  boolean isFree() {
    if (lockChannel.isPresent() || !tryLock()) {
      return false;
    }
    release();
    return true;
  }

  void release() {
    try {
      if (lockChannel.isPresent()) {
        lockChannel.get().close();
      }
      lockChannel = Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("unlocking " + DIRECTORY, e);
    }
  }

  /** The ids of the swarm, the networks and the members that the kernel is set up for. */
  Set<String> appliedIds() {
    return HostFiles.read(DIRECTORY.resolve("kept")).lines().collect(Collectors.toSet());
  }

  void saveAppliedIds(Stream<String> ids) {
    HostFiles.replace(DIRECTORY.resolve("kept"), ids.collect(Collectors.joining("\n")));
  }

  private static String namespace() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/ns/net"))
          .toString()
          .replaceAll("[^0-9]", "");
    } catch (IOException _) {
      return "host"; // a kernel without namespaces
    }
  }
}
