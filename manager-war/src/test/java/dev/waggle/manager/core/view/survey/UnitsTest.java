package dev.waggle.manager.core.view.survey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.spec.Resources;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class UnitsTest {
  @Test
  void numbers_have_the_digits_that_matter() {
    assertThat(
            LongStream.of(0, 1_000, 100L << 20, 1_536L << 20, 10L << 30, Long.MAX_VALUE)
                .mapToObj(Units::bytes))
        .containsExactly("0 B", "1000 B", "100 MB", "1.5 GB", "10 GB", "8 EB");
    assertThat(LongStream.of(0, 1_000_000, 250_000_000, 10_000_000_000L).mapToObj(Units::cpus))
        .containsExactly("0", "0.001", "0.25", "10");
    assertThat(Units.cpusOf(150_000_000, 666_000_000)).isEqualTo("0.15 of 0.67");
  }

  @Test
  void what_is_free_never_reads_like_a_need_that_is_larger() {
    long needed = 2L << 30;

    assertThat(Scarce.MEMORY.lack(Resources.of(0, needed - 1), Resources.of(0, needed)))
        .isEqualTo("1.9 GB of memory free, 2 GB needed");
  }
}
