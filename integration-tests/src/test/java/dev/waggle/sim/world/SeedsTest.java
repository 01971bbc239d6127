package dev.waggle.sim.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.sim.check.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SeedsTest {
  @Test
  void after_a_seed_that_fails_the_others_are_tried_and_all_that_failed_are_listed() {
    List<Long> tried = new ArrayList<>();

    assertThatThrownBy(() ->
            Seeds.tryAll(
                LongStream.range(0, 6),
                seed -> {
                  tried.add(seed);
                  if (seed % 3 == 1) {
                    throw new Invariants.Broken("rule " + seed, new Simulation(seed));
                  }
                }))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("2 of 6 seeds failed")
        .hasMessageContaining("make sim SEED=1 TEST=SeedsTest   # seed 1, at 0 ms: rule 1")
        .hasMessageContaining("make sim SEED=4 TEST=SeedsTest   # seed 4, at 0 ms: rule 4")
        .hasCauseInstanceOf(Invariants.Broken.class);
    assertThat(tried).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
  }
}
