package dev.waggle.manager.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NumberRunsTest {
  @Test
  void the_text_gives_the_same_numbers_back() {
    NumberRuns runs =
        NumberRuns.parse(NumberRuns.of(LongStream.of(9, 0, 1, 2, 2, 7, 4_000_000_000L)).text());

    assertThat(LongStream.range(3_999_999_999L, 4_000_000_002L).filter(runs::contains))
        .containsExactly(4_000_000_000L);
    assertThat(LongStream.range(-1, 12).filter(runs::contains)).containsExactly(0L, 1L, 2L, 7L, 9L);
    assertThat(NumberRuns.parse(NumberRuns.of(LongStream.empty()).text()).contains(0)).isFalse();
  }

  @Test
  void union_and_inclusion_are_those_of_all_pairs_of_small_sets() {
    for (int one = 0; one < 64; one++) {
      for (int other = 0; other < 64; other++) {
        assertThat(bits(one).union(bits(other)).text()).isEqualTo(bits(one | other).text());
        assertThat(bits(one).containsAll(bits(other))).isEqualTo((other & ~one) == 0);
      }
    }
  }

  private static NumberRuns bits(int set) {
    return NumberRuns.of(LongStream.range(0, Integer.SIZE).filter(bit -> (set >> bit & 1) == 1));
  }
}
