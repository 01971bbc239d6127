package dev.waggle.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/** Replaces a small file by a rename, without fsync. A failed write changes and leaves nothing. */
public final class WholeFile {
  public static final String PRIVATE = "rw-------";
  public static final String PUBLIC = "rw-r--r--";

  private WholeFile() {}

  /**
   * One writer at a time for each file.
   *
   * @param mode as {@code ls} shows it; the umask does not apply
   */
  public static void replace(Path file, byte[] content, String mode) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    Files.createFile(
        fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(PRIVATE)));
    try {
      Files.write(fresh, content);
      Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(mode));
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Files.deleteIfExists(fresh);
      throw e;
    }
  }
}
