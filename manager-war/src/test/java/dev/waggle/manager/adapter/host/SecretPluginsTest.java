package dev.waggle.manager.adapter.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.spec.Payload;
import dev.waggle.node.EnginePlugins;
import dev.waggle.protocol.SecretValue;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretPluginsTest {
  private static final String PLUGIN =
      """
      {"Id":".","Enabled":true,
       "Config":{"Interface":{"Socket":"plugin","Types":["docker.secretprovider/1.0"]}}}\
      """;

  @TempDir Path directory;

  private SecretValue asked(Duration timeout) {
    try (FakeNode engine =
        new FakeNode(directory.resolve("engine"), _ -> "HTTP/1.1 200 OK\r\n\r\n" + PLUGIN)) {
      return new SecretPlugins(
              Optional.of(new EnginePlugins(engine.socket(), directory)),
              new LegacyPlugins(directory),
              "m1",
              timeout)
          .get("vault", Map.of());
    }
  }

  @SuppressWarnings("try")
  private SecretValue answered(int status, String body) {
    try (FakeNode plugin =
        new FakeNode(
            directory.resolve("plugin"), _ -> "HTTP/1.1 " + status + " X\r\n\r\n" + body)) {
      return asked(Duration.ofMinutes(1));
    }
  }

  @ParameterizedTest
  @CsvSource({"1,true", "511999,true", "0,false", "512000,false"})
  void a_value_has_the_size_of_any_secret(int size, boolean taken) {
    String value = Base64.getEncoder().encodeToString(new byte[size]);
    assertThat(answered(200, "{\"value\":\"" + value + "\",\"DoNotReuse\":true}"))
        .isEqualTo(
            taken
                ? SecretValue.of(Payload.of(new byte[size]))
                : SecretValue.failed(
                    "secret data must be larger than 0 and less than 512000 bytes"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200 | {"Err":"sealed","Value":"hush"} | an error: sealed
          500 | {"Err":"sealed"} | an error: sealed
          500 | {"Value":"hush"} | status 500
          200 | {"Value":"hush!"} | is not a secret
          200 | ["hush"] | is not a secret
          200 | hush | is not a secret
          200 | null | larger than 0
          """)
  void nonsense_fails_the_task_and_is_not_quoted(int status, String body, String reason) {
    SecretValue answer = answered(status, body);
    assertThat(answer).isEqualTo(SecretValue.failed(answer.error()));
    assertThat(answer.error()).contains(reason).doesNotContain("hush");
  }

  @Test
  void silence_is_no_verdict() throws IOException {
    try (ServerSocketChannel hung = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      hung.bind(UnixDomainSocketAddress.of(directory.resolve("plugin")));
      assertThat(asked(Duration.ofMillis(50)))
          .isEqualTo(SecretValue.retryLater("no answer in time: check the plugin on m1"));
    }
  }
}
