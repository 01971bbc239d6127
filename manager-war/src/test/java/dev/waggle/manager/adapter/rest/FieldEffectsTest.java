package dev.waggle.manager.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.warn.ObjectWarnings;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.testing.FieldPaths;
import dev.waggle.testing.SpecFields;
import dev.waggle.testing.SpecFields.Fate;
import dev.waggle.testing.SpecFields.Row;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The fields of {@code SpecFieldTable} that the managers act on, warn of or refuse. */
@Tag("long")
class FieldEffectsTest {
  /** Caches results, since many rows have the same baseline request. */
  private static final Map<String, List<Object>> PLAYED = new ConcurrentHashMap<>();

  static Stream<Row> decisions() {
    return SpecFields.of(Fate.DECISION);
  }

  static Stream<Row> warnings() {
    return SpecFields.of(Fate.WARNING);
  }

  static Stream<Row> refusals() {
    return SpecFields.of(Fate.REFUSAL);
  }

  static Stream<Row> shown() {
    return SpecFields.of(Fate.SHOWN);
  }

  private static FieldTrial with(Row row) {
    return new FieldTrial(row.root(), row.with());
  }

  private static FieldTrial without(Row row) {
    return new FieldTrial(row.root(), row.without());
  }

  private static List<Object> decisionsWithout(Row row) {
    return PLAYED.computeIfAbsent(row.without(), _ -> without(row).decisions());
  }

  @ParameterizedTest
  @MethodSource("decisions")
  void the_leader_decides_otherwise(Row row) {
    FieldTrial monitorPeriod = with(row);
    assertThat(monitorPeriod.warnings()).isEmpty();
    assertThat(monitorPeriod.decisions().equals(decisionsWithout(row))).as("the same").isFalse();
  }

  @ParameterizedTest
  @MethodSource("warnings")
  void the_client_is_warned(Row row) {
    assertThat(with(row).warnings()).hasSize(1);
    // A config reference needs either File or Runtime.
    if (!row.path().endsWith("Configs[].Runtime")) {
      assertThat(without(row).warnings()).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void the_request_is_refused(Row row) {
    assertThat(without(row).warnings()).isEmpty();
    assertThatThrownBy(() -> with(row)).isInstanceOf(RejectedException.class);
  }

  @ParameterizedTest
  @MethodSource("shown")
  void clients_read_it_back(Row row) {
    assertThat(with(row).shown()).isNotEqualTo(without(row).shown());
  }

  /** A control: if decisions always differed, the tests for an effect would prove nothing. */
  @Test
  void a_field_without_an_effect_changes_no_decision() {
    Stream.concat(warnings(), shown().filter(row -> row.path().equals("Labels")))
        .filter(row -> row.path().matches("Labels|Raft.Election.*|.*PluginSpec|IPAM.Options"))
        .forEach(row ->
            assertThat(with(row).decisions().equals(decisionsWithout(row))).as("%s", row).isTrue());
  }

  @Test
  void an_unknown_field_is_named_wherever_it_is_kept() {
    SpecFields.ROOTS.keySet().forEach(FieldEffectsTest::namesUnknownFields);
    String sent = SpecFields.request(ServiceSpec.class, "TaskTemplate.Future", "{'a':1}");
    assertThat(new FieldTrial(ServiceSpec.class, sent).warnings())
        .containsExactly("TaskTemplate.Future has no effect: Waggle does not know this field");
  }

  /** Skips union types, in which the codec keeps no unknown fields. */
  private static void namesUnknownFields(Class<? extends Record> root) {
    List<String> objects = new FieldPaths(root).objects();
    for (String object : objects) {
      if (!object.matches("Mode.*|.*GenericResources.*")) {
        String path = (object.isEmpty() ? "" : object + ".") + "Future";
        Record sent = EngineJson.api().fromJson(SpecFields.request(root, path, "1"), root);
        assertThat(ObjectWarnings.unknown(sent))
            .singleElement()
            .asString()
            .startsWith(path.replace("[]", "") + " has no effect");
      }
    }
  }
}
