package dev.waggle.model.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ContentsTest {
  private record A(Optional<String> a, Map<String, List<String>> b) {}

  private record Renamed(Optional<String> longerName, Map<String, List<String>> otherName) {
    @Override
    public String toString() {
      return "hidden";
    }
  }

  @Test
  void the_size_depends_on_the_content_alone() {
    Map<String, List<String>> map = Map.of("key", List.of("x".repeat(100)));
    int size = Contents.size(new A(Optional.of("a"), map));

    assertThat(size).isGreaterThan(104);
    assertThat(Contents.size(new Renamed(Optional.of("a"), map))).isEqualTo(size);
    assertThat(Contents.size(new A(Optional.of("abc"), map))).isEqualTo(size + 2);
  }

  @Test
  void empty_values_count_too() {
    assertThat(Contents.size(Collections.nCopies(1_000, ""))).isGreaterThanOrEqualTo(1_000);
  }

  @Test
  void all_texts_are_found_even_those_that_printing_hides() {
    Renamed value = new Renamed(Optional.of("a"), Map.of("b", List.of("c")));

    assertThat(List.of("a", "b", "c"))
        .noneMatch(bad -> Contents.allTexts(value, text -> !text.equals(bad)));
    assertThat(Contents.allTexts(value, text -> text.length() == 1)).isTrue();
  }
}
