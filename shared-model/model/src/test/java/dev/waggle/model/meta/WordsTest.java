package dev.waggle.model.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WordsTest {
  @Test
  void numbers_have_the_digits_that_matter() {
    assertThat(
            LongStream.of(0, 1_000, 100L << 20, 1_536L << 20, 10L << 30, Long.MAX_VALUE)
                .mapToObj(Words::bytes))
        .containsExactly("0 B", "1000 B", "100 MB", "1.5 GB", "10 GB", "8 EB");
    assertThat(LongStream.of(0, 1_000_000, 250_000_000, 10_000_000_000L).mapToObj(Words::cpus))
        .containsExactly("0", "0.001", "0.25", "10");
    assertThat(Words.cpusOf(150_000_000, 666_000_000)).isEqualTo("0.15 of 0.67");
  }

  @Test
  void noun_and_verb_agree_with_the_number() {
    assertThat(LongStream.of(0, 1, 2).mapToObj(n -> Words.count(n, "task", "runs", "run")))
        .containsExactly("0 tasks run", "1 task runs", "2 tasks run");
    assertThat(Words.of(1, 5, "task", "runs", "run")).isEqualTo("1 of 5 tasks runs");
    assertThat(Words.of(0, 1, "task", "runs", "run")).isEqualTo("0 of 1 task runs");
  }

  @Test
  void more_than_three_names_are_counted() {
    assertThat(Stream.of("a", "ab", "abc", "abcd").map(all -> Words.names(List.of(all.split("")))))
        .containsExactly("a", "a and b", "a, b and c", "a, b and 2 others");
    assertThat(Words.names(List.of())).isEqualTo("none");
  }
}
