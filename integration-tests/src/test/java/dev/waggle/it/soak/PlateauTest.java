package dev.waggle.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PlateauTest {
  @Test
  void growth_to_the_end_is_a_violation_even_if_the_last_sample_is_low() {
    assertThat(violations(1000, 0, 2000, 500, 3000, 900))
        .singleElement()
        .asString()
        .containsPattern("soak1/raft +1000 +2000 +3000");
  }

  @Test
  void a_sawtooth_passes_even_if_it_ends_at_a_peak() {
    assertThat(violations(0, 3000, 0, 2000, 0, 3000)).isEmpty();
  }

  @Test
  void growth_up_to_a_limit_passes() {
    assertThat(violations(1000, 2000, 3000, 4000, 4000, 4100)).isEmpty();
  }

  private static List<String> violations(long... sizes) {
    Plateau plateau = new Plateau();
    LongStream.of(sizes).forEach(size -> plateau.add("soak1/raft", size));
    return plateau.violations();
  }
}
