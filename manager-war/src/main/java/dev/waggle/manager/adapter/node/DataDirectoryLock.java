package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.node.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Locks the data directory for one process. The lock file holds the process id. It is never
 * deleted, because a lock on a deleted file would exclude nobody.
 */
final class DataDirectoryLock implements AutoCloseable {
  static final String NAME = "lock";

  /**
   * The directories that this process has locked. Closing any descriptor of a file releases the
   * process's lock on it, so a second attempt must not even open the file.
   */
  private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();

  private static final int MAX_PID_BYTES = 20;

  private final Path directory;
  private final FileChannel channel;

  private DataDirectoryLock(Path directory, FileChannel channel) {
    this.directory = directory;
    this.channel = channel;
  }

  /**
   * @param path the directory's real path
   * @throws DataDirectoryRefused if another process, or this one, holds it
   */
  static DataDirectoryLock acquire(Path path) throws IOException {
    if (!HELD_HERE.add(path)) {
      throw inUse(path, Long.toString(ProcessHandle.current().pid()));
    }
    try {
      return new DataDirectoryLock(path, openAndLock(path));
    } catch (IOException | RuntimeException e) {
      HELD_HERE.remove(path);
      throw e;
    }
  }

  private static FileChannel openAndLock(Path path) throws IOException {
    FileChannel channel =
        FileChannel.open(
            path.resolve(NAME),
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(Disk.FILE));
    try {
      @Nullable FileLock lock = channel.tryLock();
      if (lock == null) {
        throw inUse(path, holder(channel));
      }
      writePid(channel);
      return channel;
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw new DataDirectoryRefused(
          "data directory " + path + " is still held by an earlier deployment: restart the server",
          e);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Overwrites in place, which needs no new disk block. The pid is only used in a message. */
  private static void writePid(FileChannel channel) throws IOException {
    try {
      channel.truncate(channel.write(US_ASCII.encode(ProcessHandle.current().pid() + "\n"), 0));
      channel.force(true);
    } catch (IOException e) {
      if (!DiskSpace.isFull(e)) {
        throw e;
      }
    }
  }

  private static String holder(FileChannel channel) throws IOException {
    ByteBuffer text = ByteBuffer.allocate(MAX_PID_BYTES);
    channel.read(text, 0);
    return US_ASCII.decode(text.flip()).toString().strip();
  }

  private static DataDirectoryRefused inUse(Path path, String pid) {
    return new DataDirectoryRefused(
        "data directory " + path + " is in use by process " + (pid.isEmpty() ? "(unknown)" : pid));
  }

  @Override
  public void close() throws IOException {
    channel.close();
    HELD_HERE.remove(directory);
  }
}
