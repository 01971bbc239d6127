package dev.waggle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedShareTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 8, 150})
  void the_few_and_the_rest_are_all_seeds_each_once(long count) {
    assertThat(SeedShare.FEW.of(1, count)).isNotEmpty();
    assertThat(LongStream.concat(SeedShare.FEW.of(1, count), SeedShare.REST.of(1, count)).toArray())
        .containsExactly(SeedShare.ALL.of(1, count).toArray())
        .containsExactly(LongStream.rangeClosed(1, count).toArray());
  }
}
