package dev.waggle.protocol.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.logs.LogSearch.Lines;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineFilterTest {
  /** The parts have the times 1, 2 and so on. A line of context begins with a dash. */
  private static List<String> find(Lines wanted, String... parts) {
    List<String> found = new ArrayList<>();
    WholeLines lines =
        new WholeLines(
            new LineFilter(
                wanted,
                line -> found.add((line.isContext() ? "-" : "") + UTF_8.decode(line.text()))));
    for (int i = 0; i < parts.length; i++) {
      lines.add(parts[i].startsWith("!"), i + 1, UTF_8.encode(parts[i]));
    }
    lines.flush();
    return found;
  }

  private static Lines grep(String text, boolean ignoreCase, int before, int after) {
    return new Lines(0, Lines.NO_END, text, ignoreCase, before, after);
  }

  @Test
  void it_finds_what_a_plain_search_finds() {
    SplittableRandom random = new SplittableRandom(112);
    for (int run = 0; run < 20_000; run++) {
      String text = word(random, 1 + random.nextInt(4));
      String line = word(random, random.nextInt(12));
      boolean ignoreCase = random.nextBoolean();
      boolean matches =
          ignoreCase
              ? line.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT))
              : line.contains(text);
      assertThat(find(grep(text, ignoreCase, 0, 0), line + "\n"))
          .as("%s in %s", text, line)
          .hasSize(matches ? 1 : 0);
    }
  }

  private static String word(SplittableRandom random, int length) {
    StringBuilder word = new StringBuilder();
    random.ints(length, 0, 7).forEach(i -> word.append("aaAb.üÜ".charAt(i)));
    return word.toString();
  }

  @ParameterizedTest
  @CsvSource({"1, 0, -b x -d x x", "0, 1, x -c x x -e", "2, 2, -a -b x -c -d x x -e -f"})
  void each_line_around_a_match_comes_once(int before, int after, String expected) {
    String[] lines = {"a\n", "b\n", "x\n", "c\n", "d\n", "x\n", "x\n", "e\n", "f\n", "g\n"};
    assertThat(String.join(" ", find(grep("x", false, before, after), lines))).isEqualTo(expected);
  }

  @Test
  void both_ends_of_the_range_count_and_empty_lines_stay() {
    assertThat(find(new Lines(2, 4, "", false, 0, 0), "a\n", "b\n", "\n", "d\n", "e\n"))
        .containsExactly("b", "", "d");
  }

  @Test
  void a_text_is_found_across_the_parts_of_a_line_and_in_one_that_never_ends() {
    assertThat(find(grep("order 1", false, 0, 0), "ord", "!other\n", "er 1\n", "order 12"))
        .containsExactly("order 1", "order 12");
  }

  @Test
  void a_line_beyond_the_limit_is_split_and_loses_nothing() {
    String half = "x".repeat(LineSink.MAX_BYTES / 2);
    assertThat(find(grep("", false, 0, 0), half, half + "\n", half, half, "yz\n"))
        .extracting(String::length)
        .containsExactly(LineSink.MAX_BYTES, LineSink.MAX_BYTES, 2);
  }

  @Test
  void long_lines_before_a_match_take_no_more_memory_than_one() {
    String long1 = "a".repeat(LineSink.MAX_BYTES / 2) + "\n";
    assertThat(find(grep("x", false, 9, 0), long1, long1, long1, "x\n")).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({"ERROR payment, 1", "order=1234, 1", "für DICH, 1", "31m, 0", "example, 0"})
  void it_matches_the_visible_text_and_keeps_the_colours(String text, int count) {
    String line =
        "\033[1;31mERROR\033(B\033[m payment \033[36morder=\033[0m1234 für"
            + " \033]8;;http://example.org\033\\dich\033]8;;\007";

    assertThat(find(grep(text, true, 0, 0), line + "\n")).hasSize(count).allMatch(line::equals);
  }
}
