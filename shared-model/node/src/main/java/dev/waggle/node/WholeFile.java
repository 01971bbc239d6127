package dev.waggle.node;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/**
 * Replaces a small file by a rename, so that readers see all of it or the old one. A failed write
 * leaves no temporary file. One writer at a time for each file.
 */
public final class WholeFile {
  public static final String PRIVATE = "rw-------";
  public static final String PUBLIC = "rw-r--r--";

  private static final String TEMP_SUFFIX = ".new";

  /** Sets the mode or the owner of a complete file before the rename. */
  @FunctionalInterface
  public interface Attributes {
    void set(Path temp) throws IOException;
  }

  private WholeFile() {}

  /**
   * Replaces the file without fsync, so a power cut may lose the change.
   *
   * @param mode as {@code ls} shows it; the umask does not apply
   */
  public static void replace(Path file, byte[] content, String mode) throws IOException {
    replace(
        file,
        temp(file),
        content,
        temp -> Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString(mode)));
  }

  /**
   * Replaces the file through the given temporary file, without fsync.
   *
   * @param temp the temporary file, which starts as {@link #PRIVATE}
   */
  public static void replace(Path file, Path temp, byte[] content, Attributes attributes)
      throws IOException {
    try {
      write(temp, content, false);
      attributes.set(temp);
      Files.move(temp, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw discard(List.of(temp), e);
    }
  }

  /**
   * Replaces {@link #PRIVATE} files of one directory. They are on the disk when this returns. None
   * is renamed until all are written.
   */
  public static void replaceDurably(Path directory, Map<String, byte[]> files) throws IOException {
    try {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        write(temp(directory.resolve(file.getKey())), file.getValue(), true);
      }
      for (String name : files.keySet()) {
        Path file = directory.resolve(name);
        Files.move(temp(file), file, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException e) {
      throw discard(files.keySet().stream().map(name -> temp(directory.resolve(name))).toList(), e);
    }
    syncDirectory(directory);
  }

  /** Makes the renames and deletions in a directory survive a power cut. */
  public static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }

  /** Whether this is the temporary file of a write that a crash interrupted. */
  public static boolean isLeftover(Path file) {
    return file.toString().endsWith(TEMP_SUFFIX);
  }

  private static Path temp(Path file) {
    return file.resolveSibling(file.getFileName() + TEMP_SUFFIX);
  }

  private static void write(Path temp, byte[] content, boolean fsync) throws IOException {
    Files.deleteIfExists(temp);
    Files.createFile(
        temp, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(PRIVATE)));
    // A stream, because an interrupt would close a channel.
    try (FileOutputStream out = new FileOutputStream(temp.toFile())) {
      out.write(content);
      if (fsync) {
        out.getChannel().force(true);
      }
    }
  }

  /** Deletes the temporary files, which would take up space on a full disk. */
  private static IOException discard(List<Path> temp, IOException failure) {
    for (Path file : temp) {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    return failure;
  }
}
