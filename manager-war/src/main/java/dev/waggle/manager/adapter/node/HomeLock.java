package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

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
final class HomeLock implements AutoCloseable {
  static final String NAME = "lock";

  /**
   * The directories that this process has locked. Closing any descriptor of a file releases the
   * process's lock on it, so a second attempt must not even open the file.
   */
  private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();

  private static final int MAX_PID_BYTES = 20;

  private final Path directory;
  private final FileChannel channel;

  private HomeLock(Path directory, FileChannel channel) {
    this.directory = directory;
    this.channel = channel;
  }

  /**
   * @param home the directory's real path
   * @throws HomeRefused if another process, or this one, holds it
   */
  static HomeLock acquire(Path home) throws IOException {
    if (!HELD_HERE.add(home)) {
      throw inUse(home, Long.toString(ProcessHandle.current().pid()));
    }
    try {
      return new HomeLock(home, openAndLock(home));
    } catch (IOException | RuntimeException e) {
      HELD_HERE.remove(home);
      throw e;
    }
  }

  private static FileChannel openAndLock(Path home) throws IOException {
    FileChannel channel =
        FileChannel.open(
            home.resolve(NAME),
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(Disk.FILE));
    try {
      @Nullable FileLock lock = channel.tryLock();
      if (lock == null) {
        throw inUse(home, holder(channel));
      }
      writePid(channel);
      return channel;
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw new HomeRefused(
          "data directory " + home + " is still held by an earlier deployment: restart the server",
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

  private static HomeRefused inUse(Path home, String pid) {
    return new HomeRefused(
        "data directory " + home + " is in use by process " + (pid.isEmpty() ? "(unknown)" : pid));
  }

  @Override
  public void close() throws IOException {
    channel.close();
    HELD_HERE.remove(directory);
  }
}
