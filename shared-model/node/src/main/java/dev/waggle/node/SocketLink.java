package dev.waggle.node;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * A symlink to the {@link SharedSocket}. It stands apart, as the command line lacks the library.
 */
public final class SocketLink {
  private SocketLink() {}

  /**
   * Returns a tar archive with the symlink, to unpack at the container's root. The link has the
   * socket's group, because some images read that to grant their user access.
   */
  public static byte[] tar(SharedSocket socket, String target) {
    TarArchiveEntry link =
        new TarArchiveEntry(Path.of("/", target).normalize().toString(), TarConstants.LF_SYMLINK);
    link.setLinkName(SharedSocket.fileIn(SharedSocket.LINK_DIR));
    link.setMode(0777);
    link.setModTime(0);
    link.setGroupId(socket.intAttribute("unix:gid").map(Integer::toUnsignedLong).orElse(0L));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, "UTF-8")) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      tar.putArchiveEntry(link);
      tar.closeArchiveEntry();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
