package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnginePluginsTest {
  private static final String VAULT =
      """
      HTTP/1.1 200 OK

      {"Id":"d3d0","Name":"vault:latest","Enabled":true,"Config":{"Env":null,
       "Interface":{"Socket":"s.sock","Types":["docker.secretprovider/1.0"]}}}\
      """;

  @TempDir Path directory;

  @Test
  void the_socket_is_in_the_directory_of_the_plugins_id() throws IOException {
    assertThat(socket(VAULT, "acme/vault:1", "secretprovider"))
        .hasToString("/run/docker/plugins/d3d0/s.sock");
  }

  @Test
  void a_plugin_must_be_installed_enabled_and_capable() {
    assertThatThrownBy(() -> socket("HTTP/1.1 404 No\r\n\r\n", "vault", "secretprovider"))
        .hasMessage("plugin \"vault\" not found");
    assertThatThrownBy(() -> socket(VAULT.replace("true", "false"), "vault", "secretprovider"))
        .hasMessage("plugin vault found but disabled");
    assertThatThrownBy(() -> socket(VAULT, "vault", "csinode"))
        .hasMessage("plugin does not provide \"csinode\" capability");
  }

  @Test
  void a_name_cannot_change_the_request() {
    for (String name : List.of("", "a/../../info", "a b", "a?b", "a\r\nb")) {
      assertThatThrownBy(() -> socket(VAULT, name, "secretprovider"))
          .hasMessageEndingWith("not found");
    }
  }

  @Test
  void a_failing_engine_says_nothing_about_the_plugin() {
    assertThatThrownBy(() -> socket("HTTP/1.1 500 No\r\n\r\n", "vault", "secretprovider"))
        .isExactlyInstanceOf(IOException.class);
  }

  @SuppressWarnings("try")
  private Path socket(String answer, String name, String capability) throws IOException {
    Path engine = Files.createTempDirectory(directory, "").resolve("s");
    try (FakeNode node = new FakeNode(engine, _ -> answer)) {
      return new EnginePlugins(engine).socket(name, capability);
    }
  }
}
