package dev.waggle.it.servers;

import static dev.waggle.it.servers.Machine.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.container.ListeningPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.awaitility.core.ConditionTimeoutException;

/** What a server had before Waggle was deployed, and must have again after the undeploy. */
record Footprint(AppServer server, Set<Integer> ports) {
  static Footprint of(AppServer server) throws IOException {
    return new Footprint(server, ListeningPorts.of(server.pid()).keySet());
  }

  /** No port, open file, thread or class of the node is left in the server's process. */
  void assertRestored() throws IOException {
    eventually("the node's ports and files are closed")
        .untilAsserted(
            () -> {
              assertThat(ListeningPorts.of(server.pid()).keySet()).isEqualTo(ports);
              assertThat(server.machine.run("ls -l /proc/" + server.pid() + "/fd/ || true"))
                  .doesNotContain(server.machine.data() + "/");
            });
    // Threads of the JDK that have worked for the node end after a minute without work.
    try {
      eventually("the node's classes are unloaded")
          .atMost(Duration.ofSeconds(150))
          .pollInterval(Duration.ofSeconds(5))
          .until(() -> classes(server).isEmpty());
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("the node's classes stay loaded: see " + server.keepHeap(), e);
    }
    assertThat(server.jcmd("Thread.print")).doesNotContain("\"waggle-", "\"gate-");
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
