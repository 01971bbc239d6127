package dev.waggle.manager.adapter.node;

import java.nio.channels.FileChannel;

/** A disk that skips fsync for speed. {@link DiskTest} checks the real one. */
class QuickDisk extends Disk {
  @Override
  void force(FileChannel channel) {}
}
