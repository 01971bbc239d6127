package dev.waggle.manager.adapter.raft.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The file operations that the log needs. Each is durable when it returns, except {@link
 * #overwriteUnsynced}. Tests implement it to simulate full or crashing disks. Only {@link #stage}
 * and the reserve's methods are thread-safe; the log calls the others under its lock.
 */
public interface LogFiles extends Closeable {
  /** The whole file, or empty if there is none. */
  Optional<byte[]> read(String name) throws IOException;

  /** Fsyncs these files, if present, and their directory, in case a killed process did not. */
  void force(String... names) throws IOException;

  /** Appends to an existing file and fsyncs it. After a failure the file is unchanged. */
  void append(String name, ByteBuffer bytes) throws IOException;

  /**
   * Declares that only zeros follow the offset, so that appends overwrite them.
   *
   * @return false if that is not supported, so that the file must be replaced
   */
  default boolean resumeAt(String name, long end) {
    return false;
  }

  /** Replaces a file atomically: writes a temporary one, fsyncs, renames, fsyncs the parent. */
  void replace(String name, ByteBuffer content) throws IOException;

  /**
   * The first half of a {@link #replace} of a large file: writes and fsyncs it under a temporary
   * name. Runs on any thread, one call at a time. It has no effect until {@link #commitStaged},
   * even if another log has opened the directory meanwhile.
   */
  void stage(String name, ByteBuffer content) throws IOException;

  /** The second half of a replace: atomically renames the staged file into place. */
  void commitStaged(String name) throws IOException;

  /** Keeps the file as it is now under {@code name.prev}; nothing happens if there is none. */
  void keepPrevious(String name) throws IOException;

  /** Overwrites a fixed-size file in place, without an fsync. A power cut may lose the write. */
  void overwriteUnsynced(String name, ByteBuffer content) throws IOException;

  /** Preallocates space for use when the disk fills up. Blocks, and never throws. */
  default void refillReserve() {}

  /** Whether the disk was full or nearly so at the last write or refill. Does not block. */
  default boolean isShortOfSpace() {
    return false;
  }
}
