package dev.waggle.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import dev.waggle.testing.FakeNode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Both swarms refuse each request with their own name. */
class TargetTest {
  @TempDir Path home;

  private FakeNode node(String socket, String name) {
    return new FakeNode(
        home.resolve(socket), request -> FakeNode.json(400, "{\"message\":\"" + name + "\"}"));
  }

  private Typed withOtherHost(String line) {
    try (FakeNode other = node("other.sock", "remote swarm")) {
      return Typed.run(
          home, Map.of("DOCKER_HOST", "unix://" + other.socket()), line, command -> command);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"settings", "explain web", "console", "client ls", "rejoin a:1", "import --start"})
  void the_local_node_comes_first_and_another_docker_host_is_mentioned(String line) {
    try (FakeNode local = node("waggle.sock", "local swarm")) {
      assertThat(withOtherHost(line).err()).contains("not DOCKER_HOST", "local swarm");
      Typed.run(home, line).failed(1, "local swarm");
      Typed.run(
              home,
              Map.of("DOCKER_HOST", "unix://" + home + "/none"),
              line + " --data-dir " + local.socket().getParent(),
              command -> command)
          .failed(1, "local swarm");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "settings, remote swarm",
    "explain web, remote swarm",
    "settings --data-dir none, no API socket",
    "client ls, no API socket",
    "console, no API socket",
    "rejoin a:1, no node answers"
  })
  void without_a_local_node_only_explain_and_settings_follow_docker(String line, String said) {
    withOtherHost(line).failed(1, said);
  }
}
