package dev.waggle.manager.adapter.node;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.manager.adapter.raft.disk.DirectoryFiles;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A copy of a manager's log and identity from before {@code --force-new-cluster}, kept in the log's
 * directory and restored if that command fails. The log must be closed. Each call may be repeated
 * after a kill.
 */
public final class LogBackup {
  private static final String BACKUP_DIR = "before-force";
  private static final String IDENTITY = "identity.json";
  private static final String RESTORE_MARKER = "putting-back";
  private static final Set<String> METADATA_FILES = Set.of(IDENTITY, RESTORE_MARKER);

  private final Path log;
  private final Path backupDir;
  private final Disk disk;

  /**
   * @param log the directory of the log
   */
  public LogBackup(Path log) {
    this(log, new Disk());
  }

  LogBackup(Path log, Disk disk) {
    this.log = log;
    this.backupDir = log.resolve(BACKUP_DIR);
    this.disk = disk;
  }

  /**
   * Copies the log, unless this attempt has done so already. Replaces an earlier attempt's copy.
   *
   * @throws UncheckedIOException if the disk is full; the log is unchanged then
   */
  public void save(NodeIdentity identity) {
    if (identity.stage() == Stage.FORCING && Files.exists(backupDir.resolve(IDENTITY))) {
      return;
    }
    try {
      drop();
      Disk.ensureDirectory(backupDir);
      copy(log, backupDir);
      Path next = backupDir.resolve(IDENTITY + ".next");
      disk.create(next, EngineJson.log().toJsonBytes(identity));
      disk.rename(next, backupDir.resolve(IDENTITY)); // marks the copy as complete
      disk.sync(backupDir);
      disk.sync(log);
    } catch (IOException e) {
      drop();
      throw new UncheckedIOException("cannot back up " + log + "", e);
    }
  }

  /** Whether the log may be incomplete: {@link #restore} began, and no {@link #drop} ran. */
  public boolean isRestoring() {
    return Files.exists(backupDir.resolve(IDENTITY))
        && Files.exists(backupDir.resolve(RESTORE_MARKER));
  }

  /**
   * Restores the log. The copy stays until {@link #drop}.
   *
   * @return the saved identity; empty if there is no copy
   */
  public Optional<NodeIdentity> restore() {
    if (!Files.exists(backupDir.resolve(IDENTITY))) {
      return Optional.empty();
    }
    try {
      if (!isRestoring()) {
        disk.create(backupDir.resolve(RESTORE_MARKER), new byte[0]);
        disk.sync(backupDir);
      }
      for (Path file : files(log)) {
        disk.delete(file);
      }
      copy(backupDir, log);
      disk.sync(log);
      return Optional.of(
          EngineJson.log()
              .fromJson(Files.readAllBytes(backupDir.resolve(IDENTITY)), NodeIdentity.class));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot restore " + log, e);
    } catch (MalformedJsonException e) {
      throw new IllegalStateException(backupDir + " is damaged: " + e.getMessage(), e);
    }
  }

  public void drop() {
    try {
      disk.delete(backupDir.resolve(IDENTITY)); // first, so that a partial copy is never used
      disk.deleteContents(backupDir);
      disk.delete(backupDir);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + backupDir, e);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    for (Path file : files(from)) {
      Path target = to.resolve(file.getFileName());
      Files.copy(file, target, REPLACE_EXISTING, COPY_ATTRIBUTES);
      try (FileChannel channel = FileChannel.open(target, WRITE)) {
        channel.force(true);
      }
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(Files::isRegularFile)
          .filter(file -> !METADATA_FILES.contains(file.getFileName().toString()))
          .filter(file -> !file.toString().endsWith(DirectoryFiles.RESERVE))
          .toList();
    }
  }
}
