package dev.waggle.manager.adapter.gate.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.node.SharedSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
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
    return of(json, "{}");
  }

  /** {@code volumeSource} is the inspect output of "ci", the container named in VolumesFrom. */
  private Optional<ContainerRequest> of(String json, String volumeSource) {
    Object shown = JsonTree.parse(volumeSource.getBytes(StandardCharsets.UTF_8));
    return ContainerRequest.of(
        json.getBytes(StandardCharsets.UTF_8),
        socket,
        Map.of(json.contains("ci:ro") ? "ci:ro" : "ci", shown));
  }

  private static String text(ContainerRequest request) {
    return new String(request.body(), StandardCharsets.UTF_8);
  }

  @Test
  void a_bind_of_the_engines_socket_becomes_the_nodes_directory_and_a_link() {
    ContainerRequest request =
        of("""
        {"Image":"t","HostConfig":{"Memory":9007199254740993,"Binds":[
        "/data:/data:ro","/run/engine.sock:/var/run/docker.sock:ro"]}}\
        """)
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
        {"Type":"bind","Source":"/run/engine.sock","Target":"/var/run/docker.sock"}]}}\
        """)
            .orElseThrow();

    assertThat(request.links()).isEmpty();
    assertThat(text(request))
        .contains("\"" + socket.file() + "\"", "\"/var/run/docker.sock\"")
        .doesNotContain(ENGINE);
  }

  @Test
  void one_that_the_engine_starts_keeps_the_engines_unless_the_node_can_remount_its_own()
      throws IOException {
    String readOnly =
        """
        {"HostConfig":{"ReadonlyRootfs":true,"RestartPolicy":{"Name":"always"},
        "Binds":["/run/engine.sock:/var/run/docker.sock"]}}\
        """;
    assertThat(of(readOnly)).isEmpty();
    assertThat(of(readOnly.replace("always", "no"))).isPresent();
    assertThat(of(readOnly.replace("true", "false"))).as("a link lasts").isPresent();

    boolean root = Files.getAttribute(Files.createFile(socket.file()), "unix:uid").equals(0);
    assertThat(of(readOnly).isPresent()).isEqualTo(root);
  }

  @Test
  void a_container_that_is_made_anew_gets_its_links_again() {
    String first = "{\"HostConfig\":{\"Binds\":[\"/run/engine.sock:/run/docker.sock\"]}}";
    ContainerRequest again = of(text(of(first).orElseThrow())).orElseThrow();

    assertThat(again.links()).containsExactly("/run/docker.sock");
  }

  @Test
  void the_directory_of_the_engines_socket_gets_the_nodes_on_top() {
    String whole = "{\"HostConfig\":{\"Binds\":[\"/run:/host/run:ro\"]}}";
    String changed = text(of(whole).orElseThrow());

    assertThat(changed).contains("/run:/host/run:ro", "\"/host/run/engine.sock\"", "\"/.waggle\"");
    assertThat(text(of(changed).orElseThrow()))
        .as("a copy of that container")
        .containsOnlyOnce("/host/run/engine.sock")
        .containsOnlyOnce("/.waggle");
    assertThat(of(whole.replace(":ro", ":ro,rshared"))).isEmpty();
  }

  @Test
  void a_helper_gets_the_links_of_the_container_whose_volumes_it_takes() {
    String helper = "{\"HostConfig\":{\"VolumesFrom\":[\"ci\"]%s}}";
    String volumeSource =
        """
        {"Config":{"Labels":{"dev.waggle.socket":"/docker.sock"}},
        "Mounts":[{"Source":"%s","Destination":"/run/waggle"}]}\
        """
            .formatted(socket.directory());

    assertThat(of(helper.formatted(""), volumeSource).orElseThrow().links())
        .containsExactly("/docker.sock");
    assertThat(
            of(helper.formatted(""), volumeSource.replace("dev.waggle", "x")).orElseThrow().links())
        .as("a task of 0.2")
        .containsExactly("/var/run/docker.sock");
    assertThat(text(of(helper.formatted(",\"ReadonlyRootfs\":true"), volumeSource).orElseThrow()))
        .contains("\"" + socket.file() + "\"", "\"/docker.sock\"");
    assertThat(of(helper.formatted(",\"Binds\":[\"/other:/docker.sock\"]"), volumeSource))
        .isEmpty();
    assertThat(of(helper.formatted(""), volumeSource.replace("/api", "/else"))).isEmpty();
  }

  @Test
  void a_helper_gets_the_volumes_of_a_task_and_none_of_its_own_files() {
    String task =
        """
        {"Config":{"Labels":{"com.docker.swarm.task.id":"t1"}},
        "HostConfig":{"Mounts":[
          {"Type":"volume","Target":"/work/","VolumeOptions":{"Subpath":"part"}},
          {"Type":"bind","Source":"/srv","Target":"/srv","BindOptions":{"Propagation":"rslave"}}]},
        "Mounts":[
          {"Type":"volume","Name":"v1","Driver":"local","Destination":"/work","RW":true},
          {"Type":"volume","Name":"v2","Driver":"local","Destination":"/of-image","RW":true},
          {"Type":"bind","Source":"/srv","Destination":"/srv","RW":false},
          {"Type":"bind","Source":"/run/waggle/n1/t1/0","Destination":"/run/secrets/word"},
          {"Type":"bind","Source":"/data/agent/etc/t1/hosts","Destination":"/etc/hosts"}]}\
        """;
    String helper =
        """
        {"HostConfig":{"VolumesFrom":["other","ci"],"Binds":["mine:/of-image/"]}}\
        """;
    String expected =
        """
        {"HostConfig":{"VolumesFrom":["other"],"Binds":["mine:/of-image/"],"Mounts":[
          {"Type":"volume","Source":"v1","Target":"/work","ReadOnly":false,
           "VolumeOptions":{"Subpath":"part","NoCopy":true,"DriverConfig":{"Name":"local"}}},
          {"Type":"bind","Source":"/srv","Target":"/srv","ReadOnly":true,
           "BindOptions":{"Propagation":"rslave"}}]}}\
        """;

    assertThat(JsonTree.parse(of(helper, task).orElseThrow().body()))
        .isEqualTo(JsonTree.parse(expected.getBytes(StandardCharsets.UTF_8)));
    assertThat(text(of(helper.replace("ci", "ci:ro"), task).orElseThrow()))
        .contains("\"v1\"")
        .doesNotContain("\"ReadOnly\":false");
    assertThat(of(helper, task.replace("/t1/", "/t2/"))).as("no such files").isEmpty();
  }

  @Test
  void all_else_is_the_engines() {
    assertThat(of("{\"Image\":\"t\"}")).isEmpty();
    assertThat(of("{\"HostConfig\":{\"Binds\":[\"/:/host\",\"v:/data\"]}}")).isEmpty();
    assertThat(of("{\"HostConfig\":")).isEmpty();
    assertThat(of("[]")).isEmpty();
    assertThat(of("")).isEmpty();
  }

  /** Tools that recreate a container copy its image's labels and volumes into the request. */
  @Test
  void an_image_cannot_ask_for_the_socket_by_a_label_and_a_volume() {
    String config = "\"Labels\":{\"dev.waggle.socket\":\"/run/waggle/s\"}";

    assertThat(of("{" + config + ",\"Volumes\":{\"/run/waggle\":{}}}")).isEmpty();
    assertThat(of("{" + config + ",\"HostConfig\":{\"Binds\":[\"v:/run/waggle\"]}}")).isEmpty();
  }
}
