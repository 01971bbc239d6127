package dev.waggle.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.meta.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NextStepsTest {

  @Test
  void the_example_is_named_so_that_it_works_from_the_readers_directory() {
    Path root = Path.of("../..").toAbsolutePath().normalize();
    Path script = root.resolve("bin/waggle");

    assertThat(NextSteps.example("bin/waggle", script, root))
        .contains("bin/waggle stack deploy -c docs/example/compose.yaml");
    assertThat(NextSteps.example("bin/waggle", script, root.resolve("docs")))
        .contains(ShellWord.quoted(script.toString()) + " stack deploy -c example/compose.yaml");
  }

  @ParameterizedTest
  @ValueSource(strings = {"bin/waggle", "share/waggle/bin/waggle"})
  void an_installation_offers_the_example_if_it_has_the_manual(String script, @TempDir Path root)
      throws IOException {
    assertThat(NextSteps.example("waggle", root.resolve(script), root)).isEmpty();

    Files.createFile(
        Files.createDirectories(root.resolve("share/doc/waggle/docs/example"))
            .resolve("compose.yaml"));

    assertThat(NextSteps.example("waggle", root.resolve(script), root))
        .contains("waggle stack deploy -c share/doc/waggle/docs/example/compose.yaml");
  }

  @Test
  void without_an_engine_the_service_has_a_command_and_no_port() {
    assertThat(NextSteps.firstService(false, _ -> true))
        .containsExactly("docker service create --name web alpine sleep 3600");
  }

  @Test
  void with_an_engine_it_publishes_a_port_that_is_free() {
    assertThat(NextSteps.firstService(true, port -> port > 8080))
        .containsExactly(
            "docker service create --name web --publish 8081:80 nginx", "curl localhost:8081");
    assertThat(NextSteps.firstService(true, _ -> false)).isEmpty();
  }

  @Test
  void the_socket_is_quoted_where_a_shell_needs_it() {
    assertThat(NextSteps.basics(Path.of("/home/ann/1/waggle.sock")))
        .startsWith("export DOCKER_HOST=unix:///home/ann/1/waggle.sock");
    assertThat(NextSteps.basics(Path.of("/ann's files/waggle.sock")))
        .startsWith("export DOCKER_HOST='unix:///ann'\\''s files/waggle.sock'");
  }
}
