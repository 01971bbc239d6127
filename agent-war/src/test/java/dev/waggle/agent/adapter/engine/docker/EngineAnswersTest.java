package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.core.exception.InvalidRepositoryNameException;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.model.spec.network.PortConfig;
import java.io.IOException;
import java.net.SocketException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineAnswersTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private static JsonNode container(String ports) throws IOException {
    return JSON.readTree(
        "{\"Id\":\"c\",\"State\":{\"Status\":\"running\"},\"NetworkSettings\":{\"Ports\":"
            + ports
            + "}}");
  }

  @Test
  void a_port_that_is_bound_for_both_families_of_addresses_is_told_twice_as_docker_does()
      throws IOException {
    JsonNode answer =
        container(
            """
            {"80/tcp": [{"HostIp": "0.0.0.0", "HostPort": "8087"}, {"HostIp": "::", "HostPort": "8087"}],
             "53/udp": [{"HostIp": "0.0.0.0", "HostPort": "32768"}],
             "443/tcp": null}
            """);
    assertThat(ContainerStates.view(answer).ports())
        .extracting(PortConfig::targetPortOrZero)
        .containsExactly(53L, 80L, 80L);
    assertThat(ContainerStates.view(answer).ports())
        .extracting(PortConfig::publishedPortOrZero)
        .containsExactly(32768L, 8087L, 8087L);
  }

  @Test
  void forms_of_ports_that_nobody_knows_are_left_out_and_cost_the_others_nothing()
      throws IOException {
    JsonNode answer =
        container(
            """
            {"33060-33061/tcp": null, "7000-7001/tcp": [{"HostIp": "", "HostPort": "7000"}],
             "any": {"new": "form"}, "80/tcp": [{"HostIp": "", "HostPort": "8087"}]}
            """);
    assertThat(ContainerStates.view(answer).ports())
        .singleElement()
        .extracting(PortConfig::targetPortOrZero)
        .isEqualTo(80L);
  }

  @Test
  void an_answer_without_a_state_is_no_container_that_runs() throws IOException {
    assertThatThrownBy(() -> ContainerStates.view(JSON.readTree("{\"Id\":\"c\"}")))
        .isInstanceOf(EngineFailure.Unclear.class);
  }

  @Test
  void a_container_whose_removal_failed_before_its_start_has_not_succeeded() throws IOException {
    String dead = "{\"State\":{\"Status\":\"dead\",\"StartedAt\":\"0001-01-01T00:00:00Z\"}}";
    assertThat(ContainerStates.view(JSON.readTree(dead)).exitCode()).isNotZero();
  }

  @Test
  void only_an_engine_that_gives_no_answer_is_called_silent() {
    assertThat(EngineAnswers.failure("", new RuntimeException(new InterruptedException())))
        .as("no answer in time")
        .isInstanceOf(EngineFailure.Temporary.class);
    assertThat(failure(new SocketException("broken pipe")))
        .isInstanceOf(EngineFailure.Temporary.class)
        .hasMessage("the engine does not answer: broken pipe");
    assertThat(failure(new JsonParseException("odd")))
        .isInstanceOf(EngineFailure.Unclear.class)
        .hasMessage("the engine's answer cannot be read: odd");
    assertThat(EngineAnswers.failure("", new IllegalArgumentException("port 1-2")))
        .isInstanceOf(EngineFailure.Unclear.class);
    assertThat(EngineAnswers.failure("", new InvalidRepositoryNameException("odd name")))
        .isInstanceOf(EngineFailure.Unclear.class)
        .hasMessageStartingWith("internal error on this node: ");
  }

  /**
   * A 500 also concerns only one container, such as a port in use. Counting it as an engine failure
   * would block all other tasks on the node.
   */
  @ParameterizedTest
  @CsvSource({"400, false", "404, false", "409, false", "429, true", "500, false", "503, true"})
  void a_refusal_is_final_unless_it_passes_by_itself(int status, boolean passes) {
    DockerException refused =
        new DockerException("Status " + status + ": {\"message\":\"no room\"}", status);
    EngineFailure failure = EngineAnswers.failure("", refused);
    assertThat(failure.text()).isEqualTo("no room");
    assertThat(failure)
        .isInstanceOf(passes ? EngineFailure.Temporary.class : EngineFailure.Fatal.class);
  }

  private static EngineFailure failure(IOException cause) {
    return EngineAnswers.failure("", new RuntimeException(cause));
  }
}
