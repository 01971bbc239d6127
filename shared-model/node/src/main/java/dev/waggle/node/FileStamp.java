package dev.waggle.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Detects whether a file was replaced, without opening it. */
public final class FileStamp {
  private FileStamp() {}

  /** The modification time, or empty on error. For a socket, this is when it was bound. */
  public static Optional<Instant> modified(Path file) {
    try {
      return Optional.of(Files.getLastModifiedTime(file).toInstant());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /**
   * Returns a stamp that changes when the file is replaced or written.
   *
   * @throws NoSuchFileException if the file does not exist
   */
  public static String of(Path file) throws IOException {
    BasicFileAttributes stat = Files.readAttributes(file, BasicFileAttributes.class);
    // Use a number: formatting the time would cost more than the system call.
    long modified = stat.lastModifiedTime().to(TimeUnit.NANOSECONDS);
    return stat.fileKey() + "@" + modified + "#" + stat.size();
  }
}
