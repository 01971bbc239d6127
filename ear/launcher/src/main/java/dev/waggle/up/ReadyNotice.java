package dev.waggle.up;

import dev.waggle.node.LocalHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Reports that the API socket answers. Notifies systemd, so that {@code systemctl start} returns
 * when {@code docker} can be used. Also writes {@code log/started-by}: purging the package deletes
 * a data directory only if the package was the last to run it. A failed start does neither.
 */
final class ReadyNotice {
  private static final Duration POLL = Duration.ofMillis(100);

  private ReadyNotice() {}

  /**
   * Waits for the socket on a background thread.
   *
   * @param root the checkout or installation that runs the node
   * @param engine the address of the node's engine
   */
  static void sendWhenReady(Path data, String root, String engine) {
    Thread thread = new Thread(() -> send(data, List.of(root, engine)), "ready-notice");
    thread.setDaemon(true);
    thread.start();
  }

  private static void send(Path data, List<String> startedBy) {
    LocalHttp node = new LocalHttp(data.resolve("waggle.sock"));
    try {
      while (!node.answersPing()) {
        Thread.sleep(POLL);
      }
      write(data.resolve("log/started-by"), startedBy);
      if (System.getenv("NOTIFY_SOCKET") != null) {
        // Java has no unix datagram sockets.
        new ProcessBuilder("systemd-notify", "--ready").inheritIO().start().waitFor();
      }
    } catch (IOException e) {
      Console.print("cannot tell systemd that the node is ready: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static void write(Path file, List<String> lines) {
    try {
      Files.write(file, lines);
    } catch (IOException _) {
      // A full disk must not stop the node. Without the file, a purge keeps the data.
    }
  }
}
