package dev.waggle.manager.adapter.node;

import java.io.IOException;
import java.nio.file.Path;

/** A separate process that locks a data directory until its stdin closes. */
final class HomeHolder {
  private HomeHolder() {}

  public static void main(String[] arguments) throws IOException {
    try (NodeHome home = NodeHome.open(Path.of(arguments[0]), false, new Disk(), Homes.MACHINE)) {
      System.out.println("holds " + home.directory());
      while (System.in.read() >= 0) {
        // Until the other side closes.
      }
    } catch (HomeRefused e) {
      System.out.println(e.getMessage());
    }
  }
}
