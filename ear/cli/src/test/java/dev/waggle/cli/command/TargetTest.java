package dev.waggle.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.cli.Typed;
import dev.waggle.testing.FakeNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Both swarms refuse each request with their own name. */
class TargetTest {
  @TempDir Path home;

  private FakeNode node(String socket, String name) {
    return new FakeNode(
        home.resolve(socket), _ -> FakeNode.json(400, "{\"message\":\"" + name + "\"}"));
  }

  private Typed withOtherHost(Path data, String line) {
    try (FakeNode other = node("other.sock", "remote swarm")) {
      return Typed.run(
          data, Map.of("DOCKER_HOST", "unix://" + other.socket()), line, command -> command);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"settings", "explain web", "console", "client ls", "rejoin a:1", "import --start"})
  void the_local_node_comes_first_and_another_docker_host_is_mentioned(String line) {
    try (FakeNode local = node("waggle.sock", "local swarm")) {
      assertThat(withOtherHost(home, line).err()).contains("not DOCKER_HOST", "local swarm");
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
    "console, remote swarm",
    "console end all, remote swarm",
    "rejoin a:1, no node answers"
  })
  void without_a_local_node_only_some_commands_follow_docker(String line, String said) {
    withOtherHost(home.resolve("none"), line).failed(1, said);
  }

  @ParameterizedTest
  @ValueSource(strings = {"settings cleanup=on", "console"})
  void a_stopped_node_does_not_send_a_change_to_another_swarm(String line) {
    withOtherHost(home, line).failed(1, "no API socket");
  }

  @Test
  void a_forgotten_sudo_does_not_send_a_change_to_another_swarm() {
    Caller user =
        new Caller("", Map.of("DOCKER_CONTEXT", "prod"), home + "/none", home, home + "/docker");
    Terminal terminal = new Terminal(System.in, System.out, System.err, false, false);
    assertThatThrownBy(
            () -> new Target().localFirst(new Invocation(Map.of(), List.of(), user, terminal)))
        .hasMessageContaining("no API socket");
  }

  @Test
  void an_invalid_path_fails_only_a_command_that_needs_it() {
    Target target = new Target();
    target.dataDirectory = Optional.of(home.toString());
    assertThat(target.localSocket(Invocation.of(new String[] {"directory=\0", "node=\0", "--"})))
        .hasParentRaw(home);
    Typed.run(home, "client ls --data-dir a\0").failed(1, "LC_ALL");
  }
}
