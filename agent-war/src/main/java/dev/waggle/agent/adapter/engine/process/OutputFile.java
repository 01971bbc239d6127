package dev.waggle.agent.adapter.engine.process;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads one output stream of a process: the rotated file, the current one, then later ones. */
final class OutputFile implements Closeable {
  private static final int BUFFER_BYTES = 4 << 10;

  private final Path log;
  private final boolean stderr;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).flip();
  private final Deque<OutputTimes.Mark> nextMarks = new ArrayDeque<>();
  private @Nullable FileChannel file;
  private long inode = -1;
  private long position;
  private OutputTimes.Mark mark = new OutputTimes.Mark(0, 0);
  private int partBytes;

  OutputFile(Path log, boolean stderr) {
    this.log = log;
    this.stderr = stderr;
  }

  static Path rotated(Path file) {
    return file.resolveSibling(file.getFileName() + ".1");
  }

  boolean isStderr() {
    return stderr;
  }

  /** Whether a line, or a part of one, can be taken now. */
  boolean hasPart() throws IOException {
    if (partBytes == 0 && (buffer.hasRemaining() || fill())) {
      do {
        partBytes++;
      } while (partBytes < buffer.remaining()
          && buffer.get(buffer.position() + partBytes - 1) != '\n');
      if (mark.length() <= position) {
        mark = nextMark();
      }
    }
    return partBytes > 0;
  }

  private OutputTimes.Mark nextMark() {
    while (!nextMarks.isEmpty() && nextMarks.getFirst().length() <= position) {
      nextMarks.removeFirst();
    }
    if (nextMarks.isEmpty()) {
      OutputTimes.addMark(log);
      nextMarks.addAll(OutputTimes.marksFrom(log, inode, position + 1));
    }
    return nextMarks.isEmpty() ? lastWrite() : nextMarks.removeFirst();
  }

  /** Returns the timestamp of the next part. */
  long nanos() {
    return mark.nanosAt(position);
  }

  /** Returns the next part. The buffer is valid until the next call of {@link #hasPart}. */
  ByteBuffer nextPart() {
    ByteBuffer part = buffer.slice(buffer.position(), partBytes);
    buffer.position(buffer.position() + partBytes);
    position += partBytes;
    partBytes = 0;
    return part;
  }

  private OutputTimes.Mark lastWrite() {
    try {
      for (Path name : List.of(log, rotated(log))) {
        if (inodeOf(name) == inode) {
          return new OutputTimes.Mark(
              Files.size(name), Files.getLastModifiedTime(name).to(TimeUnit.NANOSECONDS));
        }
      }
    } catch (IOException _) {
      // The file was deleted, but the open channel can still be read to its end.
    }
    long end = position + buffer.remaining();
    return new OutputTimes.Mark(
        end,
        mark.nanos() == 0
            ? TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis())
            : mark.nanosAt(end));
  }

  private boolean fill() throws IOException {
    // Check for a rotation before the read: a rotated file no longer grows.
    while (inodeOf(log) != inode) {
      if (read()) {
        return true;
      }
      long rotatedInode = inodeOf(rotated(log));
      if (!open(rotatedInode < 0 || rotatedInode == inode ? log : rotated(log))) {
        return false;
      }
    }
    return read();
  }

  private boolean read() throws IOException {
    if (file != null) {
      file.read(buffer.clear());
      buffer.flip();
    }
    return buffer.hasRemaining();
  }

  private boolean open(Path name) throws IOException {
    long newInode = inodeOf(name);
    FileChannel next;
    try {
      next = FileChannel.open(name);
    } catch (NoSuchFileException _) {
      return false;
    }
    if (newInode < 0 || inodeOf(name) != newInode) {
      next.close();
      return true; // renamed just now: the caller checks again
    }
    close();
    file = next;
    inode = newInode;
    position = 0;
    nextMarks.clear();
    mark = new OutputTimes.Mark(0, mark.nanos());
    return true;
  }

  private static long inodeOf(Path name) throws IOException {
    try {
      return (Long) Files.getAttribute(name, "unix:ino");
    } catch (NoSuchFileException _) {
      return -1;
    }
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
