package dev.waggle.up;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The temporary directory of one run of a node: {@code DATA/tmp/NAME}, or in memory if that disk is
 * full. Other running nodes are detected by file locks, which end with their process. Process ids
 * would not work: in a container each node is process 1.
 */
final class RunDirectory implements AutoCloseable {
  /** The {@link UnpackedWar}s in the data directory, which outlive a run. */
  static final Path APPLICATIONS = Path.of("tmp", "applications");

  private static final String LOCK = "lock";
  private static final int LONGEST_PID = 20;

  private final FileChannel lockFile;
  private final Path runDir;

  private RunDirectory(FileChannel lockFile, Path runDir) {
    this.lockFile = lockFile;
    this.runDir = runDir;
  }

  /**
   * Locks the data directory and removes the files that killed runs left behind.
   *
   * @param data the node's data directory
   * @param runDir this run's temporary directory
   * @return the lock's holder; closing or garbage-collecting it releases the lock
   * @throws CannotStart if another node runs in the data directory
   */
  static RunDirectory acquire(Path data, Path runDir) {
    try {
      Path parent = Files.createDirectories(data.resolve("tmp"));
      FileChannel lockFile = openLocked(data, parent.resolve(LOCK));
      try {
        requireNoOtherNode(data);
        requireExists(runDir);
        Path applications = data.resolve(APPLICATIONS);
        if (!Files.isDirectory(applications, LinkOption.NOFOLLOW_LINKS)) {
          delete(applications); // the lock does not cover a symlink's target
        }
        sweep(parent, List.of(runDir, parent.resolve(LOCK), applications));
        return new RunDirectory(lockFile, runDir);
      } catch (IOException | RuntimeException e) {
        lockFile.close();
        throw e;
      }
    } catch (IOException e) {
      throw new CannotStart("cannot use " + data.resolve("tmp") + ": " + e);
    }
  }

  private static FileChannel openLocked(Path data, Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      requireLock(data, channel);
      writePid(channel);
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Overwrites in place, so that the file keeps its block on a full disk. */
  private static void writePid(FileChannel channel) {
    try {
      channel.truncate(
          channel.write(US_ASCII.encode(Long.toString(ProcessHandle.current().pid())), 0));
    } catch (IOException _) {
      // A full disk must not stop the node. The pid is only used in an error message.
    }
  }

  /**
   * Tests {@code DATA/lock}, to detect a node started without this launcher. The channel is closed
   * before this node takes that lock, because closing it later would release the node's lock.
   */
  private static void requireNoOtherNode(Path data) throws IOException {
    try (FileChannel channel =
        FileChannel.open(data.resolve(LOCK), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      requireLock(data, channel);
    } catch (NoSuchFileException _) {
      // No node has run in this directory yet.
    }
  }

  private static void requireLock(Path data, FileChannel channel) throws IOException {
    @Nullable FileLock lock;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException _) {
      lock = null; // held by this very process
    }
    if (lock == null) {
      ByteBuffer pid = ByteBuffer.allocate(LONGEST_PID);
      channel.read(pid, 0);
      throw new CannotStart(
          "another node (process "
              + US_ASCII.decode(pid.flip()).toString().strip()
              + ") runs in --data-dir "
              + data
              + ": stop it, or choose another directory");
    }
  }

  /** If two nodes start at once, one may delete the other's run directory as a leftover. */
  private static void requireExists(Path runDir) {
    if (!Files.isDirectory(runDir)) {
      throw new CannotStart(runDir + " is gone: another node started at the same time; try again");
    }
  }

  private static void sweep(Path parent, List<Path> kept) throws IOException {
    List<Path> leftovers;
    try (Stream<Path> entries = Files.list(parent)) {
      leftovers = entries.filter(entry -> !kept.contains(entry)).toList();
    }
    for (Path old : leftovers) {
      delete(old);
    }
  }

  /**
   * Removes the in-memory directories of killed runs. Skips those that other users own.
   *
   * @param prefix the path prefix shared by all runs of this data directory
   */
  void sweepMemory(Path prefix) {
    try (DirectoryStream<Path> runs =
        Files.newDirectoryStream(prefix.resolveSibling(""), prefix.getFileName() + "*")) {
      for (Path run : runs) {
        if (!run.equals(runDir)
            && Files.getOwner(run, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(runDir))) {
          delete(run);
        }
      }
    } catch (IOException | UncheckedIOException | DirectoryIteratorException _) {
      // The machine has no such directory, or its next boot empties it.
    }
  }

  /** Deletes a file tree without following symlinks. */
  static void delete(Path tree) throws IOException {
    if (Files.notExists(tree, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    List<Path> paths;
    try (Stream<Path> walked = Files.walk(tree)) {
      paths = walked.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : paths) {
      Files.deleteIfExists(path);
    }
  }

  /** Holds the lock until the JVM exits, and then removes the directory. */
  void holdUntilExit() {
    runDir.toFile().deleteOnExit(); // registered first, so deleted after the files in it

    Runtime.getRuntime().addShutdownHook(new Thread(this::markForDeletion, "run-directory"));
  }

  /** Defers deletion until all shutdown hooks have run, as the server is still stopping. */
  private void markForDeletion() {
    try (Stream<Path> walked = Files.walk(runDir)) {
      walked.forEach(path -> path.toFile().deleteOnExit());
    } catch (IOException | UncheckedIOException _) {
      // The next start removes the rest.
    }
  }

  @Override
  public void close() throws IOException {
    lockFile.close();
  }
}
