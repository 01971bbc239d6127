package dev.waggle.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class NextStepsTest {

  @Test
  void without_an_engine_the_service_has_a_command_and_no_port() {
    assertThat(NextSteps.ownService(false, port -> true))
        .containsExactly("docker service create --name web alpine sleep 3600");
  }

  @Test
  void with_an_engine_it_publishes_a_port_that_is_free() {
    assertThat(NextSteps.ownService(true, port -> port > 8080))
        .containsExactly(
            "docker service create --name web --publish 8081:80 nginx", "curl localhost:8081");
    assertThat(NextSteps.ownService(true, port -> false)).isEmpty();
  }

  @Test
  void the_socket_is_quoted_where_a_shell_needs_it() {
    assertThat(NextSteps.basics(Path.of("/home/ann/1/waggle.sock")))
        .startsWith("export DOCKER_HOST=unix:///home/ann/1/waggle.sock");
    assertThat(NextSteps.basics(Path.of("/ann's files/waggle.sock")))
        .startsWith("export DOCKER_HOST='unix:///ann'\\''s files/waggle.sock'");
  }
}
