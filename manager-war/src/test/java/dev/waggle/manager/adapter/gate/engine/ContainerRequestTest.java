package dev.waggle.manager.adapter.gate.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.node.SharedSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerRequestTest {
  private static final String ENGINE = "/run/engine.sock";

  @TempDir Path data;
  private SharedSocket socket;

  @BeforeEach
  void make_a_socket() throws IOException {
    socket = new SharedSocket(data, Path.of(ENGINE));
    Files.createDirectory(socket.directory());
  }

  private Optional<ContainerRequest> of(String json) {
    return ContainerRequest.of(json.getBytes(StandardCharsets.UTF_8), socket);
  }

  private static String text(ContainerRequest request) {
    return new String(request.body(), StandardCharsets.UTF_8);
  }

  @Test
  void a_bind_of_the_engines_socket_becomes_the_nodes_directory_and_a_link() {
    ContainerRequest request =
        of("""
                {"Image":"t","HostConfig":{"Memory":9007199254740993,"Binds":[
                "/data:/data:ro","/run/engine.sock:/var/run/docker.sock:ro"]}}""")
            .orElseThrow();

    assertThat(request.links()).containsExactly("/var/run/docker.sock");
    assertThat(text(request))
        .contains("\"Image\":\"t\"", "9007199254740993", "[\"/data:/data:ro\"]")
        .contains("\"" + socket.directory() + "\"", "\"/run/waggle\"")
        .contains("{\"dev.waggle.socket\":\"/var/run/docker.sock\"}")
        .doesNotContain(ENGINE);
  }

  @Test
  void a_mount_where_no_link_can_be_is_the_socket_itself() {
    ContainerRequest request =
        of("""
                {"HostConfig":{"ReadonlyRootfs":true,"Binds":null,"Mounts":[
                {"Type":"bind","Source":"/run/engine.sock","Target":"/var/run/docker.sock"}]}}""")
            .orElseThrow();

    assertThat(request.links()).isEmpty();
    assertThat(text(request))
        .contains("\"" + socket.file() + "\"", "\"/var/run/docker.sock\"")
        .doesNotContain(ENGINE);
  }

  @Test
  void one_that_the_engine_starts_before_there_is_a_node_keeps_the_engines() {
    String readOnly =
        """
        {"HostConfig":{"ReadonlyRootfs":true,"RestartPolicy":{"Name":"always"},
        "Binds":["/run/engine.sock:/var/run/docker.sock"]}}""";
    assertThat(of(readOnly)).isEmpty();
    assertThat(of(readOnly.replace("always", "no"))).isPresent();
    assertThat(of(readOnly.replace("true", "false"))).as("a link lasts").isPresent();
  }

  @Test
  void a_container_that_is_made_anew_gets_its_links_again() {
    String first = "{\"HostConfig\":{\"Binds\":[\"/run/engine.sock:/run/docker.sock\"]}}";
    ContainerRequest again = of(text(of(first).orElseThrow())).orElseThrow();

    assertThat(again.links()).containsExactly("/run/docker.sock");
  }

  @Test
  void all_else_is_the_engines() {
    assertThat(of("{\"Image\":\"t\"}")).isEmpty();
    assertThat(of("{\"HostConfig\":{\"Binds\":[\"/run:/host/run\",\"v:/data\"]}}")).isEmpty();
    assertThat(of("{\"HostConfig\":")).isEmpty();
    assertThat(of("[]")).isEmpty();
    assertThat(of("")).isEmpty();
  }
}
