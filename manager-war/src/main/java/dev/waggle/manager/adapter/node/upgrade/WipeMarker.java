package dev.waggle.manager.adapter.node.upgrade;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Handles the marker file of a failed wipe of the data directory. Up to 0.2, a node could init or
 * join despite the marker, which must not cause the new membership to be wiped.
 */
final class WipeMarker {
  private static final String NAME = "wiping";

  private WipeMarker() {}

  /** Deletes a marker that is older than the node's identity. */
  static void dropIfOutdated(Path dataDirectory, Disk disk) throws IOException {
    Path marker = dataDirectory.resolve(NAME);
    Path node = dataDirectory.resolve(NodeDirectory.NAME);
    Path identity = node.resolve(NodeDirectory.IDENTITY);
    if (Files.exists(marker)
        && Files.exists(identity)
        && Files.getLastModifiedTime(identity).compareTo(Files.getLastModifiedTime(marker)) > 0) {
      disk.delete(marker);
      disk.sync(dataDirectory);
    }
  }
}
