package dev.waggle.compose.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Mistakes in a row that the compiler cannot find. */
class SectionTest {
  @Test
  void no_key_has_two_rows_in_a_section() {
    for (Section section : Section.values()) {
      assertThat(names(section)).as(section.name()).doesNotHaveDuplicates();
    }
  }

  @Test
  void a_row_that_is_exported_has_one_key() {
    assertThat(Arrays.stream(Section.values()).flatMap(section -> section.rows.stream()))
        .filteredOn(row -> row.names().size() > 1 && !row.export().path().isEmpty())
        .isEmpty();
  }

  @Test
  void a_key_of_a_service_with_a_field_is_a_key_of_its_container() {
    assertThat(Section.SERVICE.rows).filteredOn(row -> !row.field().isEmpty()).isEmpty();
  }

  private static Stream<String> names(Section section) {
    return section.rows.stream()
        .flatMap(row -> row.names().isEmpty() ? names((Section) row.type()) : row.names().stream());
  }
}
