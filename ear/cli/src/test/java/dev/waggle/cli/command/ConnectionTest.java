package dev.waggle.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.cli.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path home;

  private Connection connection(String host, String context) {
    return new Target()
        .dockerTarget(
            Typed.caller(
                home,
                home,
                Map.of("HOME", home.toString(), "DOCKER_HOST", host, "DOCKER_CONTEXT", context)));
  }

  private Connection through(String script) throws IOException {
    assertThat(
            Files.writeString(home.resolve("docker"), "#!/bin/sh\n" + script)
                .toFile()
                .setExecutable(true))
        .isTrue();
    return connection("", "far");
  }

  @ParameterizedTest
  @CsvSource({
    "unix:///a, b, c, unix:///a",
    "ssh://a, '', c, ssh://a",
    "'', b, c, context b",
    "'', '', c, context c",
    "'', default, c, waggle.sock",
    "'', '', '', waggle.sock",
    "'', '', \", config.json"
  })
  void dockers_choice_wins_over_the_local_node(
      String host, String context, String current, String chosen) throws IOException {
    Files.createFile(home.resolve("waggle.sock"));
    Files.writeString(
        Files.createDirectory(home.resolve(".docker")).resolve("config.json"),
        "{\"currentContext\":\"" + current + "\"}");

    assertThat(connection(host, context).name()).endsWith(chosen);
  }

  @Test
  void requests_share_one_login() throws IOException {
    try (Connection far =
        through(
            """
            while read -r line; do
              [ ${#line} != 1 ] || printf 'HTTP/1.1 %s X\\r\\nContent-Length: 0\\r\\n\\r\\n' $((200 + (n += 1)))
            done
            """)) {
      assertThat(far.send("GET", "/", "", LIMIT).status()).isEqualTo(201);
      assertThat(far.send("GET", "/", "", LIMIT).status()).isEqualTo(202);
    }
  }

  @Test
  void each_request_names_the_person() throws IOException {
    try (Connection far =
        through(
            """
            while read -r line; do
              case $line in X-Waggle-Person:*) status=204 ;; esac
              [ ${#line} != 1 ] || printf 'HTTP/1.1 %s X\\r\\nContent-Length: 0\\r\\n\\r\\n' ${status:-400}
            done
            """)) {
      assertThat(far.send("POST", "/", "", LIMIT).status()).isEqualTo(204);
    }
  }

  @Test
  void no_content_does_not_wait_for_the_connection_to_end() throws IOException {
    try (Connection far = through("printf 'HTTP/1.1 204 X\\r\\n\\r\\nHTTP'; exec sleep 600")) {
      assertThat(far.send("DELETE", "/", "", LIMIT).body()).isEmpty();
    }
  }

  @Test
  void dockers_complaint_is_the_reason() throws IOException {
    assertThatThrownBy(() -> connection("", "far").send("GET", "/", "", LIMIT))
        .hasMessageContaining("needs the docker command");
    try (Connection far = through("echo no context $DOCKER_CONTEXT >&2")) {
      assertThatThrownBy(() -> far.send("GET", "/", "", LIMIT)).hasMessage("no context far");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1 << 20})
  void a_docker_that_neither_reads_nor_answers_is_ended(int bytes) throws IOException {
    try (Connection far = through("exec sleep 600")) {
      assertThatThrownBy(() -> far.send("POST", "/", "x".repeat(bytes), Duration.ofMillis(50)))
          .isInstanceOf(IOException.class);
    }
  }
}
