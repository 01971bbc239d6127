package dev.waggle.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves disk space for a node's socket files. A socket needs no block, but a full XFS refuses
 * every new file, and so does a disk without inodes. The room is released only for the moment of a
 * bind, and in parts, because whatever fills the disk may take it first.
 */
public final class SocketReserve {
  /** Set by {@code bin/waggle}. An application server has no reserve. */
  private static final String DIRECTORY = "dev.waggle.socket.reserve";

  private static final int PARTS = 16;
  private static final int PART_BYTES = 512 << 10;

  /** Creates a socket's file; may be repeated after a failure. */
  @FunctionalInterface
  public interface Bind {
    void run() throws IOException;
  }

  private SocketReserve() {}

  /** Binds, with room from the reserve if the disk is full, and refills the reserve. */
  public static void bind(Bind bind) throws IOException {
    String directory = System.getProperty(DIRECTORY);
    if (directory == null) {
      bind.run();
      return;
    }
    List<Path> parts =
        IntStream.range(0, PARTS).mapToObj(n -> Path.of(directory, "reserve-" + n)).toList();
    try {
      bindOrRelease(bind, parts.iterator());
    } finally {
      parts.forEach(SocketReserve::refill);
    }
  }

  private static void bindOrRelease(Bind bind, Iterator<Path> parts) throws IOException {
    try {
      bind.run();
    } catch (IOException e) {
      if (!DiskSpace.isFull(e) || !parts.hasNext()) {
        throw e;
      }
      Files.deleteIfExists(parts.next());
      bindOrRelease(bind, parts);
    }
  }

  private static void refill(Path part) {
    long missing = PART_BYTES - part.toFile().length();
    try {
      if (missing > 0) {
        Files.write(
            part, new byte[(int) missing], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      }
    } catch (IOException _) {
      // The reserve keeps what was written, and the next start tries again.
    }
  }
}
