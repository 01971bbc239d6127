package dev.waggle.it.compat;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Reserves a set of hosts for one JVM. The names of network namespaces are global, so two test runs
 * would power off each other's hosts. The lock ends with its process.
 */
final class HostsLock {
  private static final Map<Path, FileChannel> HELD = new HashMap<>();

  private HostsLock() {}

  static synchronized boolean isHeld(Path file) {
    return HELD.containsKey(file);
  }

  /** Returns whether this JVM has the lock now. */
  static synchronized boolean take(Path file) {
    if (isHeld(file)) {
      return true;
    }
    try {
      FileChannel channel = FileChannel.open(file, CREATE, WRITE);
      if (channel.tryLock() == null) {
        channel.close();
        return false;
      }
      HELD.put(file, channel);
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Releases the lock. Call it only after {@link #take} has succeeded. */
  static synchronized void release(Path file) {
    try {
      HELD.remove(file).close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
