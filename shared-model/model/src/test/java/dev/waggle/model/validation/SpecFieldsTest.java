package dev.waggle.model.validation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.testing.FieldPaths;
import dev.waggle.testing.SpecFields;
import dev.waggle.testing.SpecFields.Fate;
import dev.waggle.testing.SpecFields.Row;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Nothing is accepted and then dropped: a new field needs a row in {@code SpecFieldTable}. */
class SpecFieldsTest {
  private static final List<Row> ROWS = SpecFields.all();

  @Test
  void each_field_has_an_effect_a_warning_or_a_refusal() {
    List<String> open =
        SpecFields.ROOTS.keySet().stream()
            .flatMap(root ->
                new FieldPaths(root)
                    .leaves().stream()
                        .filter(leaf -> ROWS.stream().noneMatch(row -> covers(row, root, leaf)))
                        .map(leaf -> root.getSimpleName() + " " + leaf))
            .toList();

    // Names are always checked, and the gate leaves a config-only network to the engine.
    assertThat(open)
        .containsOnly("NetworkCreateRequest CheckDuplicate", "NetworkCreateRequest ConfigOnly");
  }

  @Test
  void each_row_names_a_field() {
    assertThat(ROWS)
        .allMatch(row ->
            new FieldPaths(row.root())
                .leaves().stream().anyMatch(leaf -> covers(row, row.root(), leaf)));
  }

  @Test
  void to_be_shown_is_enough_only_for_names_and_labels() {
    assertThat(SpecFields.of(Fate.SHOWN))
        .allMatch(row -> row.path().matches("Name|Labels|EndpointSpec\\.Ports\\[]\\.Name"));
  }

  private static boolean covers(Row row, Class<?> root, String leaf) {
    boolean whole = Set.of(Fate.WARNING, Fate.REFUSAL).contains(row.fate());
    return row.root() == root
        && (leaf.equals(row.path()) || (whole && leaf.startsWith(row.path() + ".")));
  }
}
