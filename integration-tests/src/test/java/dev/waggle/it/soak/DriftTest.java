package dev.waggle.it.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DriftTest {
  private static final String HOST = "host1";
  private static final String OTHER = "host2";

  private static Measurement grown(Figure figure, long by, String leader, String cache) {
    return grown(figure, by, Set.of(leader), 0, cache);
  }

  private static Measurement grown(
      Figure figure, long by, Set<String> leaders, long elections, String cache) {
    Map<Figure, Long> figures = new EnumMap<>(Figure.class);
    for (Figure each : Figure.values()) {
      figures.put(each, each == figure ? 100 + by : 100);
    }
    return new Measurement(Map.of(HOST, figures), leaders, Map.of(HOST, elections), cache);
  }

  private static List<String> violations(Figure figure, long by, String leader, String cache) {
    return new Drift(grown(figure, 0, OTHER, OTHER), grown(figure, by, leader, cache)).violations();
  }

  @Test
  void each_figure_may_shrink_or_grow_by_its_tolerance_and_no_more() {
    for (Figure figure : Figure.values()) {
      long tolerance = figure.tolerance(false, false);
      assertThat(violations(figure, -99, OTHER, OTHER)).isEmpty();
      assertThat(violations(figure, tolerance, OTHER, OTHER)).isEmpty();
      assertThat(violations(figure, tolerance + 1, OTHER, OTHER))
          .singleElement()
          .asString()
          .startsWith(figure.label() + " of host1: 100 -> ");
    }
  }

  @Test
  void a_role_allows_more_only_to_a_machine_that_did_not_have_it() {
    assertThat(violations(Figure.DEVICES, 1, OTHER, HOST)).isEmpty();
    assertThat(violations(Figure.DEVICES, 1, HOST, OTHER)).hasSize(1);
    assertThat(violations(Figure.FILES, 60, HOST, OTHER)).isEmpty();
    assertThat(
            new Drift(grown(Figure.FILES, 0, HOST, HOST), grown(Figure.FILES, 60, HOST, HOST))
                .violations())
        .hasSize(1);
  }

  @Test
  void a_former_leader_may_keep_its_classes_but_not_its_connections() {
    Measurement before = grown(Figure.HEAP, 0, OTHER, OTHER);
    assertThat(new Drift(before, grown(Figure.HEAP, 10_000, Set.of(OTHER), 1, OTHER)).violations())
        .isEmpty();
    assertThat(new Drift(before, grown(Figure.FILES, 60, Set.of(OTHER), 1, OTHER)).violations())
        .hasSize(1);
  }

  @Test
  void a_leader_that_was_elected_again_may_have_loaded_more_classes() {
    Measurement before = grown(Figure.HEAP, 0, Set.of(HOST), 1, OTHER);
    assertThat(new Drift(before, grown(Figure.HEAP, 10_000, Set.of(HOST), 2, OTHER)).violations())
        .isEmpty();
    assertThat(new Drift(before, grown(Figure.HEAP, 10_000, Set.of(HOST), 1, OTHER)).violations())
        .hasSize(1);
  }

  @Test
  void a_leader_that_the_measurement_has_deposed_counts_as_a_leader() {
    Measurement deposed = grown(Figure.FILES, 60, Set.of(HOST, OTHER), 1, OTHER);
    assertThat(new Drift(grown(Figure.FILES, 0, OTHER, OTHER), deposed).violations()).isEmpty();
  }

  @Test
  void a_machine_that_was_not_measured_at_the_end_does_not_pass() {
    Measurement none = new Measurement(Map.of(), Set.of(OTHER), Map.of(), OTHER);
    assertThatThrownBy(new Drift(grown(Figure.HEAP, 0, OTHER, OTHER), none)::violations)
        .hasMessageContaining(HOST);
  }
}
