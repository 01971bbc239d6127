package dev.waggle.it.servers;

import static dev.waggle.it.servers.Machine.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.container.ListeningPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;

/** A server's resources before Waggle is deployed, to detect leaks after the undeploy. */
record Footprint(AppServer server, List<Integer> ports) {
  private static final int EPHEMERAL = 32_768;

  static Footprint of(AppServer server) throws IOException {
    return new Footprint(server, listeners(server));
  }

  /** Ports that the kernel picks are only counted: they change when the server restarts. */
  private static List<Integer> listeners(AppServer server) throws IOException {
    return ListeningPorts.of(server.pid()).keySet().stream()
        .map(port -> Math.min(port, EPHEMERAL))
        .toList();
  }

  /** Asserts that no port, open file or thread of the node is left in the server's process. */
  void assertClosed() {
    eventually("the node's ports and files are closed")
        .untilAsserted(() -> {
          assertThat(listeners(server)).isEqualTo(ports);
          assertThat(server.machine.run("ls -l /proc/" + server.pid() + "/fd/ || true"))
              .doesNotContain(server.machine.data() + "/");
        });
    eventually("the node's threads have ended")
        .untilAsserted(
            () -> assertThat(server.jcmd("Thread.print")).doesNotContain("\"waggle-", "\"gate-"));
  }

  /** Like {@link #assertClosed}, and asserts that the node's classes are unloaded. */
  void assertRestored() throws IOException {
    assertClosed();
    // Threads of the JDK that have worked for the node end after a minute without work.
    try {
      eventually("the node's classes are unloaded")
          .atMost(Duration.ofSeconds(150))
          .pollInterval(Duration.ofSeconds(5))
          .until(() -> classes(server).isEmpty());
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("the node's classes stay loaded: see " + server.keepHeap(), e);
    }
  }

  /** Waggle's classes that are loaded after a full collection. */
  static List<String> classes(AppServer server) {
    server.jcmd("GC.run");
    return server
        .jcmd("VM.class_hierarchy")
        .lines()
        .filter(line -> line.contains("dev.waggle."))
        .toList();
  }
}
