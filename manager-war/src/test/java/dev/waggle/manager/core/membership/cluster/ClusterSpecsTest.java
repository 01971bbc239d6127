package dev.waggle.manager.core.membership.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.cluster.ClusterSpec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterSpecsTest {
  @ParameterizedTest
  @CsvSource({
    "Orchestration, true",
    "Raft, true",
    "Dispatcher, true",
    "TaskDefaults, true",
    "CAConfig, false",
    "EncryptionConfig, false"
  })
  void an_unknown_field_survives_unless_it_may_be_a_key(String part, boolean survives) {
    ClusterSpec sent =
        EngineJson.api().fromJson("{\"" + part + "\":{\"Future\":1}}", ClusterSpec.class);

    assertThat(List.of(ClusterSpecs.forInit(Optional.of(sent)), ClusterSpecs.forUpdate(sent)))
        .map(stored -> EngineJson.api().toJson(stored).contains("\"Future\":1"))
        .containsOnly(survives);
  }
}
