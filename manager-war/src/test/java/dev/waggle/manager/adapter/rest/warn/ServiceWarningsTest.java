package dev.waggle.manager.adapter.rest.warn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.OlderApi;
import dev.waggle.testing.SpecFields;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceWarningsTest {
  private static ServiceSpec spec(String path, String value) {
    return EngineJson.api()
        .fromJson(SpecFields.request(ServiceSpec.class, path, value), ServiceSpec.class);
  }

  private static List<String> warnings(ServiceSpec sent, int minor) {
    return ServiceWarnings.of(sent, OlderApi.request(sent, minor));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          TaskTemplate.ContainerSpec.Sysctls|{'a':'b'}|40
          TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges|true|44
          TaskTemplate.ContainerSpec.OomScoreAdj|5|46
          Mode.GlobalJob|{}|41
          """)
  void a_field_that_the_clients_version_lacks_is_named(String path, String value, int since) {
    assertThat(warnings(spec(path, value), since - 1))
        .containsExactly(path + " has no effect: use a newer version of the API");
    assertThat(warnings(spec(path, value), since)).isEmpty();
  }

  @Test
  void the_zeros_that_go_sends_are_no_settings() {
    String zeros = "{'OomScoreAdj':0,'Privileges':{'NoNewPrivileges':false},'Future':''}";
    assertThat(warnings(spec("TaskTemplate.ContainerSpec", zeros), 30)).isEmpty();
  }

  @Test
  void networks_at_the_top_are_named_only_where_they_are_dropped() {
    ServiceSpec top = spec("Networks[].Target", "'net'");
    assertThat(warnings(top, 43)).isEmpty();
    assertThat(warnings(top, 44))
        .containsExactly("Networks has no effect: move them to TaskTemplate.Networks");
  }

  @Test
  void a_client_can_neither_grow_the_warnings_nor_break_their_header() {
    String many =
        IntStream.range(0, 50)
            .mapToObj(n -> "'%d\\r\\n\\u0022%s':'hush'".formatted(n, "x".repeat(500)))
            .collect(Collectors.joining(",", "{", "}"));
    assertThat(warnings(spec("", many), 50))
        .hasSize(11)
        .allMatch(text -> text.matches("[^\\r\\n\"]{1,200}") && !text.contains("hush"))
        .endsWith("There are more warnings.");
  }

  @ParameterizedTest
  @CsvSource({"data, hush, 1", "data, old, 0", "other, hush, 0"})
  void an_update_that_changes_the_options_of_a_volume_is_warned(
      String name, String option, int warnings) {
    Service updated =
        Clusters.service("web")
            .build()
            .withPreviousSpec(Optional.of(mounting("data", "old")))
            .withSpec(mounting(name, option));
    assertThat(ServiceWarnings.ofStored(ClusterState.empty(), updated, updated.spec()))
        .hasSize(warnings)
        .allMatch(text -> text.startsWith("volume data keeps its old options"))
        .noneMatch(text -> text.contains("hush"));
  }

  private static ServiceSpec mounting(String volume, String option) {
    return spec(
        "TaskTemplate.ContainerSpec.Mounts[]",
        "{'Type':'volume','Source':'%s','VolumeOptions':{'DriverConfig':{'Options':{'o':'%s'}}}}"
            .formatted(volume, option));
  }
}
