package dev.waggle.cli.command;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;

/**
 * Creates files that only their owner can read. Each is created and opened in one step. Otherwise
 * the directory's owner could swap in a symlink, and root would write to its target.
 */
public final class PrivateFile {
  private PrivateFile() {}

  /** Returns a hidden temporary path, to be renamed to {@code file} when complete. */
  public static Path partOf(Path file) {
    return file.resolveSibling(".waggle-" + UUID.randomUUID() + ".part");
  }

  /** Creates and opens the file. Fails if the path exists, even as a symlink. */
  public static FileChannel create(Path file) throws IOException {
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }
}
