package dev.waggle.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests request quirks of non-Go client libraries that Docker accepts. */
class ClientHabitsTest {
  private static final EngineJson API = EngineJson.api();

  private static <T> T sent(String json, Class<T> type) {
    return API.fromClient(json.replace('\'', '"').getBytes(UTF_8), type);
  }

  @Test
  void the_query_that_dockerode_repeats_in_the_body_is_no_part_of_a_spec() {
    String body =
        """
        {'Name':'a','Future':1,'version':47,'rollback':'none','registryAuthFrom':'spec',
         'rotateWorkerToken':true,'rotateManagerToken':true,'rotateManagerUnlockKey':true}
        """;
    for (Class<?> type :
        List.of(ServiceSpec.class, NodeSpec.class, SecretSpec.class, ClusterSpec.class)) {
      assertThat(sent(body, type)).isEqualTo(sent("{'Name':'a','Future':1}", type));
    }
  }

  @Test
  void a_query_parameter_that_an_older_version_has_stored_is_not_shown() {
    ServiceSpec stored =
        sent("{}", ServiceSpec.class).withExtra(new Extra(Map.of("version", "47", "Future", "1")));

    assertThat(API.toJson(stored)).contains("Future").doesNotContain("version");
  }

  @Test
  void bytes_may_be_a_list_of_numbers() {
    assertThat(sent("{'Data':[104,105,0,255]}", SecretSpec.class))
        .isEqualTo(sent("{'Data':'aGkA/w=='}", SecretSpec.class));
  }

  @ParameterizedTest
  @CsvSource({"256, number 256", "-1, number -1", "1.5, number 1.5", "true, bool", "[], array"})
  void a_list_with_anything_but_bytes_is_refused(String element, String found) {
    assertThatThrownBy(() -> sent("{'Data':[" + element + "]}", SecretSpec.class))
        .hasMessageContaining("cannot unmarshal " + found + " into")
        .hasMessageEndingWith("Data of type uint8");
  }
}
