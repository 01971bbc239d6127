package dev.waggle.manager.adapter.raft.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.waggle.node.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Space for the log on a full disk: a file of zeros for {@code entries}, and one for {@code meta}.
 *
 * <p>Deleting the reserve would hand its space to the process that is filling the disk. So the
 * content is written into the reserve file, which then takes the file's name; the old file becomes
 * the next reserve. Entries are appended into the zeros that remain.
 *
 * <p>Thread-safe: it is refilled in the background.
 */
final class DiskReserve {
  static final long SPARE_BYTES = 16 << 20;

  /** The suffix of the hard link that keeps a file's blocks while it is being replaced. */
  static final String RETIRED = ".retired";

  private static final System.Logger LOG = System.getLogger(DiskReserve.class.getName());
  private static final long STEP = 1 << 20;
  private static final long META = 512;

  private final Path dir;
  private boolean closed;

  DiskReserve(Path dir) {
    this.dir = dir;
  }

  private Path reserveFor(String name) {
    return dir.resolve(name + DirectoryFiles.RESERVE);
  }

  /**
   * Grows the reserve for a log of this size, unless that leaves no room for other files.
   *
   * @return whether the reserve is complete and the disk has free space beyond it
   */
  boolean refill(long entriesBytes) throws IOException {
    grow(LogLoader.META, META);
    long missing = entriesBytes + SPARE_BYTES - size(reserveFor(LogLoader.ENTRIES));
    if (DiskSpace.free(dir).orElse(Long.MAX_VALUE) < Math.max(0, missing) + SPARE_BYTES) {
      return false;
    }
    if (missing > 0) {
      grow(LogLoader.ENTRIES, entriesBytes + SPARE_BYTES + STEP);
    }
    return true;
  }

  private void grow(String name, long length) throws IOException {
    boolean grown = false;
    while (growOneStep(reserveFor(name), length)) {
      grown = true;
    }
    if (grown) {
      FileWrites.force(reserveFor(name));
    }
  }

  /** Reopens the file for each step, because it may have been renamed to the log meanwhile. */
  private synchronized boolean growOneStep(Path reserve, long length) throws IOException {
    if (closed || size(reserve) >= length) {
      return false;
    }
    try (FileChannel file = FileWrites.openPrivate(reserve, CREATE, WRITE)) {
      FileWrites.extend(file, Math.min(length, file.size() + STEP));
    }
    return true;
  }

  /**
   * Replaces a file without new space. All or nothing; durable when it returns.
   *
   * @param kept the number of existing bytes to keep in front of {@code added}
   * @return false if the file has no reserve
   */
  synchronized boolean replace(String name, long kept, ByteBuffer added) throws IOException {
    if (!Files.exists(reserveFor(name))) {
      return false;
    }
    long end = kept + added.remaining();
    try (FileChannel reserve = FileChannel.open(reserveFor(name), WRITE)) {
      FileWrites.extend(reserve, end);
      copy(dir.resolve(name), kept, reserve);
      FileWrites.write(reserve, added, kept);
      FileWrites.zero(reserve, end, reserve.size()); // a crash may have left anything there
      FileWrites.force(reserve, true);
    }
    exchange(reserveFor(name), name);
    return true;
  }

  private static void copy(Path from, long bytes, FileChannel to) throws IOException {
    if (bytes == 0) {
      return;
    }
    // Not transferTo: a file system may share the blocks, and release those of the reserve.
    try (FileChannel source = FileChannel.open(from, READ)) {
      ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(bytes, STEP));
      for (long at = 0; at < bytes; at += chunk.limit()) {
        chunk.clear().limit((int) Math.min(chunk.capacity(), bytes - at));
        if (source.read(chunk) < 0) {
          throw new IOException(from + " ends before " + bytes + " bytes");
        }
        FileWrites.write(to, chunk.flip(), at);
      }
    }
  }

  /** Renames {@code next} to {@code name}, durably, and keeps the old file's space as reserve. */
  synchronized void exchange(Path next, String name) throws IOException {
    Path file = dir.resolve(name);
    Path retired = dir.resolve(name + RETIRED);
    boolean kept = Files.exists(file) && FileWrites.link(retired, file);
    FileWrites.rename(next, file);
    FileWrites.force(dir); // from here on no crash brings the old file back
    if (kept) {
      recycle(retired, name);
    }
  }

  /** Turns the old file into the next reserve. Best effort: the replacement has succeeded. */
  private void recycle(Path retired, String name) {
    try {
      Files.deleteIfExists(dir.resolve(name + DirectoryFiles.PREVIOUS)); // may be the same file
      if (size(retired) > size(reserveFor(name)) && !isHardLinked(retired)) {
        try (FileChannel file = FileChannel.open(retired, WRITE)) {
          FileWrites.zero(file, 0, file.size()); // erases data encrypted with rotated keys
        }
        FileWrites.rename(retired, reserveFor(name));
      }
      Files.deleteIfExists(retired);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot keep {0} as a reserve: {1}", retired, e);
    }
  }

  /** Deletes a reserve that is hard-linked to the log, as a crash in a rename can leave it. */
  void deleteIfLinked() throws IOException {
    for (String name : List.of(LogLoader.META, LogLoader.ENTRIES)) {
      if (Files.exists(reserveFor(name)) && isHardLinked(reserveFor(name))) {
        Files.delete(reserveFor(name));
      }
    }
  }

  /** Whether the file has another hard link, such as a backup's, and must not be overwritten. */
  private static boolean isHardLinked(Path file) throws IOException {
    return !Integer.valueOf(1).equals(Files.getAttribute(file, "unix:nlink"));
  }

  /** 0 if there is no such file. */
  static long size(Path file) {
    return file.toFile().length();
  }

  /** Stops growing the reserve, because another log may open the directory next. */
  synchronized void close() {
    closed = true;
  }
}
