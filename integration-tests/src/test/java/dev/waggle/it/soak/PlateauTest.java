package dev.waggle.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PlateauTest {
  @Test
  void growth_to_the_end_is_a_violation_even_if_the_last_sample_is_low() {
    assertThat(violations(1000, 1100, 0, 2000, 2100, 500, 3000, 3100, 900))
        .singleElement()
        .asString()
        .containsPattern("soak1/raft +1000 +2000 +3000");
  }

  @Test
  void a_sawtooth_passes_even_if_it_ends_at_a_peak() {
    assertThat(violations(0, 3000, 0, 2000, 0, 3000)).isEmpty();
  }

  @Test
  void a_spike_after_a_full_disk_neither_counts_nor_hides_growth() {
    assertThat(violations(100, 100, 100, 100, 100, 100, 100, 17_000, 100)).isEmpty();
    assertThat(violations(100, 17_000, 100, 1000, 1000, 1000, 2000, 2000, 2000)).hasSize(1);
  }

  @Test
  void growth_up_to_a_limit_passes() {
    assertThat(violations(1000, 3000, 4000, 4000, 4000, 4100)).isEmpty();
  }

  private static List<String> violations(long... sizes) {
    Plateau plateau = new Plateau();
    LongStream.of(sizes).forEach(size -> plateau.add("soak1/raft", size));
    return plateau.violations();
  }
}
