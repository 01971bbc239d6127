package dev.waggle.manager.adapter.node;

import dev.waggle.manager.adapter.node.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** A separate process that locks a data directory until its stdin closes. */
final class DataDirectoryHolder {
  private DataDirectoryHolder() {}

  public static void main(String[] arguments) throws IOException {
    try (DataDirectory dataDirectory =
        DataDirectory.open(Path.of(arguments[0]), false, new Disk(), DataDirectories.MACHINE)) {
      System.out.println("holds " + dataDirectory.directory());
      while (System.in.read() >= 0) {
        // Until the other side closes.
      }
    } catch (DataDirectoryRefused e) {
      System.out.println(e.getMessage());
    }
  }
}
