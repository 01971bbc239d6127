package dev.waggle.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code waggle console} without a node. {@code RemoteAccessIT} has the tunnel with a real ssh. */
class RemoteConsoleTest {
  @TempDir Path home;

  /** A docker whose context has this host, and whose manager gives this answer. */
  private Typed type(String line, String host, String answer) throws IOException {
    Files.writeString(
        home.resolve("answer"),
        "HTTP/1.1 200 OK\r\nContent-Length: " + answer.length() + "\r\n\r\n" + answer);
    String docker =
        """
        #!/bin/sh
        if [ "$1" = context ]; then echo '%s'; exit; fi
        cd '%s'; touch dialed; cat answer; exec cat >request
        """;
    Files.writeString(home.resolve("docker"), docker.formatted(host, home))
        .toFile()
        .setExecutable(true);
    Map<String, String> environment =
        Map.of("DOCKER_CONTEXT", "prod", "PATH", System.getenv("PATH"));
    return Typed.onLaptop(home, environment, line);
  }

  @Test
  void a_tcp_host_is_refused_before_a_link_is_made() throws IOException {
    type("console", "tcp://10.0.0.1:2377", "").failed(1, "DOCKER_HOST=ssh://");
    assertThat(home.resolve("dialed")).doesNotExist();
  }

  @Test
  void a_console_with_tls_needs_no_tunnel() throws IOException {
    String grant =
        """
        {"Link":"https://host1:8443/ui/#CODE","Code":"CODE","Name":"anna","Role":"viewer",
        "OpenBy":"2027-01-01T00:00:00Z","ExpiresAt":"2027-01-01T00:00:00Z","Fingerprint":"AB:CD"}
        """;
    Typed typed = type("console", "ssh://root@host1", grant);
    assertThat(typed.out()).as(typed.err()).isEqualTo("https://host1:8443/ui/#CODE\n");
    assertThat(typed.status()).isZero();
  }

  @Test
  void the_sessions_are_listed_remotely() throws IOException {
    assertThat(type("console ls", "ssh://root@host1", "[]").out()).startsWith("ID");
  }

  @ParameterizedTest
  @CsvSource({
    "ssh://my_host, -- my_host",
    "ssh://root@host1:2222/var/lib/waggle/waggle.sock, -p 2222 -- root@host1",
    "ssh://anna%40corp@[fd00::1], -- anna@corp@fd00::1",
    "ssh://[fd00::1]:22, -p 22 -- fd00::1"
  })
  void ssh_goes_where_docker_goes(String host, String arguments) {
    assertThat(SshTunnel.destination(host)).containsExactly(arguments.split(" "));
  }
}
