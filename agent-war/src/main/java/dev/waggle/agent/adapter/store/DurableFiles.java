package dev.waggle.agent.adapter.store;

import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** File operations with fsync that {@link WholeFile} does not offer. */
final class DurableFiles {
  private DurableFiles() {}

  /** Overwrites a file of the same size in place. Works on a full disk, but is not atomic. */
  static void overwrite(Path file, byte[] content) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(false);
    }
  }

  static void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      Path directory = file.getParent();
      if (directory != null) {
        WholeFile.syncDirectory(directory);
      }
    }
  }
}
