package dev.waggle.manager.adapter.node;

import dev.waggle.manager.adapter.node.disk.Disk;
import java.nio.channels.FileChannel;

/** A disk that skips fsync for speed. {@link DiskTest} checks the real one. */
class QuickDisk extends Disk {
  @Override
  protected void force(FileChannel channel) {}
}
