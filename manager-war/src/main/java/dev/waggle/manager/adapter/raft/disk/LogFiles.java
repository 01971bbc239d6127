package dev.waggle.manager.adapter.raft.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The few file operations that the log is made of. Each is durable when it returns, except {@link
 * #note}. Tests put a full or a crashing disk here. Not thread-safe, except {@link #stage} and what
 * concerns the reserve: the log holds its lock.
 */
public interface LogFiles extends Closeable {
  /** The whole file, or empty if there is none. */
  Optional<byte[]> read(String name) throws IOException;

  /**
   * What a process that was killed had written into these files, and their names, is on the disk
   * when it returns; there may be none.
   */
  void force(String... names) throws IOException;

  /** One write at the end of an existing file, one force. After a failure the file is as before. */
  void append(String name, ByteBuffer bytes) throws IOException;

  /**
   * Only zeros follow that offset of the file, and appends may overwrite them.
   *
   * @return false if these files append only at the end, so that the file must be replaced
   */
  default boolean resumeAt(String name, long end) {
    return false;
  }

  /** All or nothing: a temporary file, forced, renamed over the old one, its directory forced. */
  void replace(String name, ByteBuffer content) throws IOException;

  /**
   * The first half of a {@link #replace} of a large file, on any thread: writes and forces it under
   * another name. One at a time; without {@link #adopt} it has no effect, also not for a log that
   * opened the same files meanwhile.
   */
  void stage(String name, ByteBuffer content) throws IOException;

  /** The second half: the staged file takes the place of the file at once. */
  void adopt(String name) throws IOException;

  /** Keeps the file as it is now under {@code name.prev}; nothing happens if there is none. */
  void keepPrevious(String name) throws IOException;

  /** Overwrites a file of fixed size in place, without a force: lost by a power cut. */
  void note(String name, ByteBuffer content) throws IOException;

  /** Sets space aside for a full disk, if there is room. Blocks, and throws nothing. */
  default void refillReserve() {}

  /** Whether the disk was full or nearly so at the last write or refill. Does not block. */
  default boolean isShortOfSpace() {
    return false;
  }
}
