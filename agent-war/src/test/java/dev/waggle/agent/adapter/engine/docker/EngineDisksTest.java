package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.keep.VolumeKeepers;
import dev.waggle.agent.adapter.engine.docker.network.NetworkRequests;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.DataUser;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An engine failure must never be reported as missing data. */
class EngineDisksTest {
  private static final DataQuery QUERY =
      new DataQuery(List.of(""), List.of("/srv/db"), List.of("db"), List.of());
  private final AnsweringEngine engine =
      new AnsweringEngine()
          .answers("GET /info", 200, "{\"NCPU\":1,\"ID\":\"x\",\"DockerRootDir\":\"/one\"}")
          .answers("GET /volumes", 200, "{\"Volumes\":null}")
          .answers("GET /containers/json", 200, "[]");
  private final EngineDisks disks =
      new EngineDisks(
          new EngineQueries(engine),
          new NetworkRequests(engine, new ObjectMapper()),
          new VolumeKeepers(engine),
          Optional::empty);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET /volumes|404|{}",
        "GET /volumes|200|{\"Volumes\":[],\"Warnings\":[\"local failed\"]}",
        "GET /containers/json|200|[{}",
        "GET /images/db/json|500|{}",
        "POST /containers/create|503|{}"
      })
  void one_failed_answer_fails_the_report(String request, int status, String json) {
    assertThat(disks.report(QUERY).volumes()).isEmpty();
    engine.answers(request, status, json);
    assertThatThrownBy(() -> disks.report(QUERY)).isInstanceOf(EngineFailure.class);
  }

  @Test
  void a_path_is_unknown_if_the_engine_refuses_to_tell() {
    engine.answers("POST /containers/create", 403, "{\"message\":\"denied by a plugin\"}");
    assertThat(disks.report(QUERY).paths().getFirst().content()).isEqualTo(Content.UNKNOWN);
  }

  @Test
  void written_files_are_neither_caches_nor_mounts_nor_directories() {
    String changes =
        Stream.of(
                "/app",
                "/app/db.sqlite3",
                "/app/lib",
                "/app/lib/__pycache__",
                "/app/lib/__pycache__/a.pyc",
                "/app/debug.log",
                "/app/settings.ini",
                "/etc/other",
                "/srv/own")
            .map("{\"Path\":\"%s\",\"Kind\":1}"::formatted)
            .collect(Collectors.joining(",", "[", ",{\"Path\":\"/app/deleted\",\"Kind\":2}]"));
    engine
        .answers(
            "GET /containers/json",
            200,
            """
            [{"Id":"c1","State":"running","Labels":{"com.docker.swarm.service.name":"web"}}]
            """)
        .answers(
            "GET /containers/c1/json",
            200,
            """
            {"Id":"c1","State":{"Status":"running"},"Config":{"WorkingDir":"/app"},
             "Mounts":[{"Destination":"/app/settings.ini"}]}
            """)
        .answers("GET /containers/c1/changes", 200, changes)
        .describes("c1", "{\"size\":8192,\"mode\":420}");
    assertThat(written()).containsExactly("/app/db.sqlite3");
    assertThat(written("/srv")).containsExactly("/srv/own");

    engine.describes("c1", "{\"size\":4096,\"mode\":2147484141}");
    assertThat(written()).isEmpty();
  }

  private List<String> written(String... directories) {
    DataQuery query = QUERY.withWritten(Map.of("web", List.of(directories)));
    return disks.report(query).written().orElseThrow().getOrDefault("web", List.of());
  }

  @Test
  void the_containers_of_a_directory_are_reported_whatever_their_project() {
    engine.answers(
        "GET /containers/json",
        200,
        """
        [{"Id":"c1","State":"exited","Labels":{"com.docker.compose.project.working_dir":"/srv/shop"}},
         {"Id":"c2","State":"exited","Labels":{"com.docker.compose.project.working_dir":"/srv/blog"}},
         {"Id":"c3","State":"exited"}]
        """);
    Optional<String> directory = Optional.of("/srv/shop");
    assertThat(disks.report(QUERY).containers()).isEmpty();
    assertThat(disks.report(QUERY.withDirectory(directory)).containers())
        .extracting(DataUser::directory)
        .containsExactly(directory);
  }

  @Test
  void the_settings_of_a_stacks_volumes_are_reported() {
    engine.answers(
        "GET /volumes",
        200,
        """
        {"Volumes":[
          {"Name":"nfs","Driver":"local","Options":{"type":"nfs","device":":/a"},"Labels":%1$s},
          {"Name":"nfs2","Driver":"local","Labels":%1$s},
          {"Name":"plugin","Driver":"ebs:latest","Options":null,"Labels":%1$s},
          {"Name":"own","Driver":"local"}]}
        """
            .formatted("{\"com.docker.stack.namespace\":\"shop\"}"));
    var query = new DataQuery(List.of("nfs", "plugin", "own"), List.of(), List.of(), List.of());

    assertThat(disks.report(query).settings())
        .contains(
            Map.of(
                "nfs", DataReport.settingsOf("", Map.of("device", ":/a", "type", "nfs")),
                "plugin", DataReport.settingsOf("ebs", Map.of())));
  }

  @Test
  void two_engines_with_one_id_have_different_storage() {
    String first = disks.report(QUERY).storage();
    assertThat(disks.report(QUERY).storage()).isEqualTo(first);
    engine.answers("GET /info", 200, "{\"NCPU\":1,\"ID\":\"x\",\"DockerRootDir\":\"/two\"}");
    assertThat(disks.report(QUERY).storage()).isNotEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource({"200,running,1", "200,paused,1", "200,exited,0", "404,,0"})
  void a_container_that_is_listed_as_running_counts_only_if_it_runs(
      int status, String state, int count) {
    engine
        .answers(
            "GET /containers/json",
            200,
            """
            [{"Id":"c1","State":"running","Mounts":[{"Type":"bind","Source":"/srv/db"}]},
             {"Id":"hangs","State":"running"}]\
            """)
        .answers("GET /containers/c1/json", status, "{\"State\":{\"Status\":\"" + state + "\"}}")
        .answers("GET /containers/hangs/json", 500, "{}");
    assertThat(disks.report(QUERY).containers()).filteredOn(DataUser::running).hasSize(count);
    assertThat(disks.runningContainers(user -> !user.mounts().isEmpty())).hasSize(count);
  }
}
