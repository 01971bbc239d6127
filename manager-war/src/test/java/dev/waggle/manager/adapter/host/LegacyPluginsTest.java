package dev.waggle.manager.adapter.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.spec.Payload;
import dev.waggle.node.EnginePlugins;
import dev.waggle.protocol.SecretValue;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyPluginsTest {
  private static final SecretValue VALUE = SecretValue.of(Payload.of(new byte[3]));
  private static final String SOCKET = "run/docker/plugins/v.sock";

  @TempDir Path root;

  private Path place(String path) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    return root.resolve(path);
  }

  @SuppressWarnings("try")
  private SecretValue asked(String name, String socket, String capability) throws IOException {
    try (FakeNode engine = new FakeNode(place("engine"), _ -> FakeNode.json(404, "{}"));
        FakeNode plugin =
            new FakeNode(
                place(socket),
                request ->
                    FakeNode.json(
                        200,
                        request.startsWith("POST /Plugin.Activate ")
                            ? "{\"Implements\":[\"" + capability + "\"]}"
                            : "{\"Value\":\"AAAA\"}"))) {
      return new SecretPlugins(
              Optional.of(new EnginePlugins(engine.socket(), root)),
              new LegacyPlugins(root),
              "m1",
              Duration.ofMinutes(1))
          .get(name, Map.of());
    }
  }

  @ParameterizedTest
  @CsvSource({SOCKET, "run/docker/plugins/v/v.sock"})
  void it_is_found_by_its_socket(String socket) throws IOException {
    assertThat(asked("v", socket, "secretprovider")).isEqualTo(VALUE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          etc/docker/plugins/v.spec       | unix://ROOT/s                        | ''             | false
          usr/lib/docker/plugins/v/v.json | {"Name":"v","Addr":"unix://ROOT/s"}  | ''             | false
          etc/docker/plugins/v.spec       | unix://ROOT/restarting               | cannot activ.* | true
          etc/docker/plugins/v.spec       | tcp://plugin.invalid:1               | .*a unix://.*  | false
          etc/docker/plugins/v.json       | {}                                   | .*a unix://.*  | false
          """)
  void a_file_has_its_address(String file, String text, String error, boolean waits)
      throws IOException {
    Files.writeString(place(file), text.replace("ROOT", root.toString()) + "\n");
    SecretValue answer = asked("v", "s", "secretprovider");
    assertThat(answer.error()).matches(error);
    assertThat(answer.temporary()).isEqualTo(waits);
  }

  @Test
  void another_kind_of_plugin_is_refused_in_dockers_words() throws IOException {
    assertThat(asked("v", SOCKET, "VolumeDriver").error())
        .startsWith(
            "legacy plugin: Plugin does not implement the requested driver: plugin=\"v\", requested implementation=\"secretprovider\"");
  }

  @Test
  void a_name_cannot_leave_the_directory() throws IOException {
    assertThat(asked("../plugins/v", SOCKET, "secretprovider").error()).contains("not found");
  }
}
