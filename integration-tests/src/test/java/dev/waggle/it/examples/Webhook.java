package dev.waggle.it.examples;

import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A server outside the machines. It appends what is posted to {@code /cgi-bin/hook?FILE} to that
 * file.
 */
record Webhook(Process process) implements AutoCloseable {
  private static final String SERVER =
      """
      mkdir cgi-bin
      printf '%s\\n' '#!/bin/sh' 'cat >>../$QUERY_STRING' 'printf "Content-Type: text/plain\\r\\n\\r\\nok"' >cgi-bin/hook
      chmod +x cgi-bin/hook
      exec busybox httpd -f\
      """;

  static Webhook start(Hosts hosts, Path directory) throws IOException {
    ProcessBuilder server =
        new ProcessBuilder(hosts.outside(List.of("sh", "-ec", "cd " + directory + "\n" + SERVER)));
    server.environment().putAll(hosts.environment());
    return new Webhook(server.start());
  }

  @Override
  public void close() {
    process.destroy();
  }
}
