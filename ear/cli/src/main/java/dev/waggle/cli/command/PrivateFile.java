package dev.waggle.cli.command;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;

/**
 * New files that only their owner can read. Each is created and opened in one step: between two,
 * the directory's owner could put a link in its place, and root would write where that leads.
 */
public final class PrivateFile {
  private PrivateFile() {}

  /** An unused, hidden name for what becomes {@code file} once it is complete. */
  public static Path partOf(Path file) {
    return file.resolveSibling(".waggle-" + UUID.randomUUID() + ".part");
  }

  /** Fails if the name is taken, also by a link. */
  public static FileChannel create(Path file) throws IOException {
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }
}
