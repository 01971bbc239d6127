package dev.waggle.manager.adapter.node.upgrade;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.node.MembershipFile;
import dev.waggle.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs before anything else reads the directory. A crash at any step is mended by the next run. */
public final class NodeFilesUpgrade {
  /** Up to 0.3 a socket was bound in such a directory. A killed node left it there. */
  private static final List<String> BIND_DIRECTORIES = List.of(".gate", "api/.gate");

  private NodeFilesUpgrade() {}

  /**
   * @param isFormat1 whether the directory still has format 1, which has no membership file
   */
  public static void run(Path data, boolean isFormat1, Disk disk) throws IOException {
    WipeMarker.dropIfOutdated(data, disk);
    if (isFormat1) {
      Path node = data.resolve(NodeDirectory.NAME);
      discardUnfinishedUpgrade(node, disk);
      new OlderFileSet(node, disk).recover();
    }
    for (String name : BIND_DIRECTORIES) {
      disk.deleteContents(data.resolve(name));
    }
  }

  /** The release that knows only format 1 may have run since, and changed the other files. */
  private static void discardUnfinishedUpgrade(Path node, Disk disk) throws IOException {
    Path file = node.resolve(MembershipFile.NAME);
    if (Files.exists(file)) {
      disk.delete(file);
      disk.sync(node);
    }
  }
}
