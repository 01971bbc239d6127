package dev.waggle.manager.adapter.node;

import dev.waggle.protocol.NodeIdentity.DiskIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Identifies a data directory by machine and inode, to detect copies. */
final class DiskIdentities {
  private static final Path MACHINE_ID = Path.of("/etc/machine-id");

  private DiskIdentities() {}

  /** The machine's id; empty where there is none. */
  static String machineId() {
    return text(MACHINE_ID);
  }

  private static String text(Path file) {
    try {
      return Files.isReadable(file) ? Files.readString(file).strip() : "";
    } catch (IOException _) {
      return "";
    }
  }

  static DiskIdentity of(Path directory, String machine) throws IOException {
    return new DiskIdentity(machine, number(directory, "unix:dev"), number(directory, "unix:ino"));
  }

  /**
   * Whether both are one directory. The device does not count: the kernel numbers disks in the
   * order in which it finds them, so a reboot may change it.
   */
  static boolean same(DiskIdentity one, DiskIdentity other) {
    return one.machine().equals(other.machine()) && one.inode() == other.inode();
  }

  private static long number(Path directory, String attribute) throws IOException {
    return ((Number) Files.getAttribute(directory, attribute)).longValue();
  }
}
