package dev.waggle.manager.adapter.agentlink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Needs a locale in which the system words its errors in German. */
class ProberLocaleIT {
  @Test
  void a_refusal_is_one_in_every_language() throws Exception {
    String german = "de_DE.utf8";
    assumeTrue(run(Map.of(), "locale", "-a").contains(german), german + " is not installed");
    int port;
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = server.getLocalPort();
    }
    String java = ProcessHandle.current().info().command().orElse("java");
    String classes = System.getProperty("java.class.path");
    String said =
        run(
            Map.of("LC_ALL", german),
            java,
            "-cp",
            classes,
            Refused.class.getName(),
            "127.0.0.1:" + port);
    assertThat(said).contains("Verbindungsaufbau abgelehnt").contains("answers: true");
  }

  private static String run(Map<String, String> environment, String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return said;
  }

  /** Prints the system's message for a refused connection, and the prober's result. */
  static final class Refused {
    private Refused() {}

    public static void main(String[] arguments) throws IOException {
      int port = Integer.parseInt(arguments[0].replaceAll(".*:", ""));
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        System.out.println("connected: " + socket);
      } catch (ConnectException e) {
        System.out.println(e.getMessage());
      }
      System.out.println("answers: " + Prober.probe(arguments[0]).join());
    }
  }
}
