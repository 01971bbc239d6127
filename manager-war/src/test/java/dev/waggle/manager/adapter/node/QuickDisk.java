package dev.waggle.manager.adapter.node;

import java.nio.channels.FileChannel;

/** Without fsync, which only a power cut would show. {@link DiskTest} checks the real one. */
class QuickDisk extends Disk {
  @Override
  void force(FileChannel channel) {}
}
