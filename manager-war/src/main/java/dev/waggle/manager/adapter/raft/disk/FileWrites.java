package dev.waggle.manager.adapter.raft.disk;

import static java.nio.file.StandardOpenOption.READ;

import dev.waggle.node.DiskSpace;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;

/** The system calls that the log's files are written with. */
final class FileWrites {
  private static final int CHUNK = 64 << 10;

  private FileWrites() {}

  /**
   * Whether a write failed only for lack of space, so that the files can be trusted. After a failed
   * fsync they cannot, whatever its reason: the kernel may have dropped the pages.
   */
  static boolean lacksSpace(IOException e) {
    return DiskSpace.isFull(e)
        && Stream.concat(Stream.of(e), Stream.of(e.getSuppressed()))
            .noneMatch(SyncFailedException.class::isInstance);
  }

  /** Opens a file. A new one gets mode 0600. */
  static FileChannel openPrivate(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(
        file,
        Set.of(options),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  static void write(FileChannel file, ByteBuffer bytes, long at) throws IOException {
    // No positional write: Java 25's flight recorder misses those, and the fsync tests rely on it.
    file.position(at);
    ByteBuffer rest = bytes.duplicate();
    while (rest.hasRemaining()) {
      file.write(rest);
    }
  }

  /** Writes real zeros, because a sparse hole would reserve no blocks. */
  static void zero(FileChannel file, long from, long to) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(CHUNK);
    for (long at = from; at < to; at += CHUNK) {
      write(file, zeros.limit((int) Math.min(CHUNK, to - at)), at);
    }
  }

  /** Pads the file with zeros to at least this length. A failure restores the old length. */
  static void extend(FileChannel file, long length) throws IOException {
    long before = file.size();
    try {
      zero(file, before, length);
    } catch (IOException e) {
      file.truncate(before);
      throw e;
    }
  }

  static void force(FileChannel file, boolean metadata) throws SyncFailedException {
    try {
      file.force(metadata);
    } catch (IOException e) {
      SyncFailedException failed = new SyncFailedException("fsync failed: " + e.getMessage());
      failed.initCause(e);
      throw failed;
    }
  }

  static void force(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path, READ)) {
      force(file, true);
    }
  }

  static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Creates a hard link. Returns false if the disk is full. */
  static boolean link(Path name, Path file) throws IOException {
    Files.deleteIfExists(name);
    try {
      Files.createLink(name, file);
      return true;
    } catch (IOException e) {
      if (lacksSpace(e)) {
        return false;
      }
      throw e;
    }
  }
}
