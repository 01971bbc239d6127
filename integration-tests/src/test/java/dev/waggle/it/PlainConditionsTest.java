package dev.waggle.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A filter that ignores its argument is an {@code if} with the condition last. */
class PlainConditionsTest {
  private static final Pattern FILTER = Pattern.compile("\\.filter\\(\\s*(\\w+)\\s*->");
  private static final Pattern LITERAL_OR_COMMENT =
      Pattern.compile(
          "(?s)\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\\\\])*+\"|'(?:\\\\.|[^'\\\\])'|//[^\n]*|/\\*.*?\\*/");

  @Test
  void no_filter_in_main_code_ignores_its_argument() throws IOException {
    List<Path> sources;
    try (Stream<Path> found =
        Files.find(SuiteRow.ROOT, 5, (path, _) -> path.endsWith("src/main/java"))) {
      sources = found.toList();
    }
    assertThat(sources).isNotEmpty();
    List<String> faults = new ArrayList<>();
    for (Path source : sources) {
      try (Stream<Path> files = Files.walk(source)) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          ignored(Files.readString(file))
              .forEach(name -> faults.add(file.getFileName() + ": " + name));
        }
      }
    }
    assertThat(faults).as("write an if or a conditional expression instead").isEmpty();
  }

  @Test
  void a_field_or_a_text_of_the_same_name_is_no_use() {
    assertThat(ignored("a.filter(any -> b.any(\"any)\")).map(any -> any)")).containsExactly("any");
    assertThat(ignored("a.filter(\n one -> b.has(c(), one))")).isEmpty();
  }

  /** Returns the arguments that their filters do not use. */
  private static List<String> ignored(String source) {
    String code = LITERAL_OR_COMMENT.matcher(source).replaceAll("");
    List<String> names = new ArrayList<>();
    Matcher filter = FILTER.matcher(code);
    while (filter.find()) {
      int end = filter.end();
      for (int depth = 1; depth > 0; end++) {
        depth += code.charAt(end) == '(' ? 1 : code.charAt(end) == ')' ? -1 : 0;
      }
      Pattern use = Pattern.compile("(?<![\\w.])" + filter.group(1) + "\\b(?!\\()");
      if (!use.matcher(code.substring(filter.end(), end)).find()) {
        names.add(filter.group(1));
      }
    }
    return names;
  }
}
