package dev.waggle.agent.adapter.engine.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Timestamps for a process's output. Its supervisor is a shell, which would have to fork to stamp
 * each line. So the agent records a mark (length and time) whenever the file has grown.
 *
 * <p>{@code X.times} has pairs of numbers: first the inode of {@code X} and 0, then a length and
 * the time of the last write in nanoseconds. Shared between threads.
 */
final class OutputTimes {
  private static final int PAIR_BYTES = 2 * Long.BYTES;

  /** Marks are read in batches, because a search per line would be slow. */
  private static final int BATCH_SIZE = 256;

  private OutputTimes() {}

  /** Returns a poll to run while the process lives. Without new output it costs one stat. */
  static Runnable watch(Path log) {
    AtomicLong lastLength = new AtomicLong();
    return () -> {
      long length = log.toFile().length();
      if (lastLength.getAndSet(length) != length) {
        addMark(log);
      }
    };
  }

  /** Records a mark if the file has grown. On a full disk, timestamps become less exact. */
  static synchronized void addMark(Path log) {
    try {
      Map<String, Object> stat = Files.readAttributes(log, "unix:ino,size,lastModifiedTime");
      if (stat.get("ino") instanceof Long inode
          && stat.get("size") instanceof Long size
          && size > 0
          && stat.get("lastModifiedTime") instanceof FileTime time) {
        long nanos = time.to(TimeUnit.NANOSECONDS);
        if (!add(log, inode, size, nanos)) {
          Files.move(
              marksFile(log), OutputFile.rotated(marksFile(log)), StandardCopyOption.ATOMIC_MOVE);
          add(log, inode, size, nanos);
        }
      }
    } catch (IOException _) {
      // The lines get the time of the next mark, or the file's modification time.
    }
  }

  /** Runs the action while no marks are written: a new file would block a directory's deletion. */
  static synchronized void withoutMarks(Runnable action) {
    action.run();
  }

  /** Appends a mark. Returns false if the existing marks belong to a rotated file. */
  private static boolean add(Path log, long inode, long size, long nanos) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            marksFile(log),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      long pairs = channel.size() / PAIR_BYTES;
      if (pairs < 2) {
        channel.write(
            ByteBuffer.allocate(2 * PAIR_BYTES)
                .putLong(inode)
                .putLong(0)
                .putLong(size)
                .putLong(nanos)
                .flip(),
            0);
        return true;
      }
      Mark last = pair(channel, pairs - 1);
      if (pair(channel, 0).length() != inode || size < last.length()) {
        return false;
      }
      if (size > last.length()) {
        long markNanos = Math.max(nanos, last.nanosAt(size));
        channel.write(
            ByteBuffer.allocate(PAIR_BYTES).putLong(size).putLong(markNanos).flip(),
            pairs * PAIR_BYTES);
      }
      return true;
    }
  }

  /**
   * Returns a batch of marks, from the first at which the file had at least this length. The inode
   * selects the current or the rotated log. Empty if there is no such mark.
   */
  static synchronized List<Mark> marksFrom(Path log, long inode, long length) {
    List<Mark> found = search(marksFile(log), inode, length);
    return found.isEmpty() ? search(OutputFile.rotated(marksFile(log)), inode, length) : found;
  }

  private static List<Mark> search(Path file, long inode, long length) {
    try (FileChannel channel = FileChannel.open(file)) {
      long pairs = channel.size() / PAIR_BYTES;
      long low = 1;
      long high = pairs;
      while (low < high) {
        long middle = (low + high) / 2;
        if (pair(channel, middle).length() < length) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low < pairs && pair(channel, 0).length() == inode
          ? pairs(channel, low, (int) Math.min(BATCH_SIZE, pairs - low))
          : List.of();
    } catch (IOException _) {
      return List.of();
    }
  }

  private static List<Mark> pairs(FileChannel channel, long first, int max) throws IOException {
    ByteBuffer pairs = ByteBuffer.allocate(max * PAIR_BYTES);
    channel.read(pairs, first * PAIR_BYTES);
    List<Mark> marks = new ArrayList<>();
    for (pairs.flip(); pairs.remaining() >= PAIR_BYTES; ) {
      marks.add(new Mark(pairs.getLong(), pairs.getLong()));
    }
    return marks;
  }

  private static Mark pair(FileChannel channel, long index) throws IOException {
    ByteBuffer pair = ByteBuffer.allocate(PAIR_BYTES);
    channel.read(pair, index * PAIR_BYTES);
    return new Mark(pair.getLong(0), pair.getLong(Long.BYTES));
  }

  private static Path marksFile(Path log) {
    return log.resolveSibling(log.getFileName() + ".times");
  }

  /** The length of the log file at a point in time. */
  record Mark(long length, long nanos) {
    /** Dates a byte 1 ns before the next, so that a reader can resume at any line's time. */
    long nanosAt(long position) {
      return nanos - (length - position);
    }
  }
}
