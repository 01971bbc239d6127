package dev.waggle.model.values;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvTextPropertyTest {
  private static final List<String> NAMES = List.of("A", "B", "C", "export", "a.b");
  private static final List<String> STARTS = List.of("", "", "export ", "  ", "# ");
  private static final List<String> RESTS =
      List.of(
          "",
          "=",
          "=x",
          "=x #c",
          "=x\t ",
          ": x",
          " = x",
          "='x'#c",
          "=\"x\ny\" # c",
          "='x' C=y",
          "=${B}");
  private static final List<String> PIECES =
      List.of(
          "x", " ", "#", "'", "\"", "\\", "n", "$$", "${B}", "$C", "=", "ü", "\t", "\ufeff", "\032",
          "\n", "\r", "x\0");

  private final SplittableRandom random = new SplittableRandom(1);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void any_values_in_any_text_are_read_back(boolean raw) {
    FileRole role = raw ? FileRole.RAW_LINES : FileRole.LINES;
    int tried = 0;
    for (int round = 0; round < 5000; round++) {
      EnvText old = new EnvText(some(() -> pick(STARTS) + pick(NAMES) + pick(RESTS), "\n"), raw);
      if (old.firstError().isEmpty()) {
        Map<String, String> wanted = new TreeMap<>(old.values());
        for (int count = random.nextInt(4); count > 0; count--) {
          wanted.compute(pick(NAMES), (_, _) -> random.nextInt(4) == 0 ? null : value(raw));
        }
        String text = old.with(wanted);
        assertThat(role.parse(StackValue.content(text)).map(EnvText::values))
            .as("%s became %s", old.text(), text)
            .contains(wanted);
        assertThat(old.with(old.values())).isEqualTo(old.text());
        tried++;
      }
    }
    assertThat(tried).isGreaterThan(1000);
  }

  @Test
  void a_changed_line_keeps_its_export_and_its_comment() {
    assertThat(new EnvText("export A=1 # why\nB=2 # off\n", false).with(Map.of("A", "3", "B", "")))
        .isEqualTo("export A=3 # why\nB='' # off\n");
  }

  /** As Docker reads a file, a value is one line of plain text. */
  private String value(boolean raw) {
    String text = some(() -> pick(PIECES), "");
    if (random.nextInt(8) == 0) {
      return EnvText.BARE;
    }
    return raw ? EnvText.template(text.replaceAll("[\r\n\0\032]", "")) : text;
  }

  private String some(Supplier<String> part, String separator) {
    return Stream.generate(part).limit(random.nextInt(5)).collect(Collectors.joining(separator));
  }

  private String pick(List<String> all) {
    return all.get(random.nextInt(all.size()));
  }
}
