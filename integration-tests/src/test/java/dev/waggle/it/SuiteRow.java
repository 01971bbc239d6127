package dev.waggle.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A row of {@code .ci/suites}. Its patterns match the simple names of ITs. */
record SuiteRow(String name, String when, String minutes, List<Pattern> patterns) {
  /** The repository root. Not from the working directory: discovery also runs in Maven's JVM. */
  static final Path ROOT =
      Path.of(
              URI.create(
                  SuiteRow.class.getProtectionDomain().getCodeSource().getLocation().toString()))
          .resolve("../../..")
          .normalize();

  static List<SuiteRow> all() {
    try (Stream<String> lines = Files.lines(ROOT.resolve(".ci/suites"))) {
      return lines
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(SuiteRow::parse)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static SuiteRow parse(String line) {
    String[] cells = line.split(" *\\| *", -1);
    List<Pattern> patterns =
        Stream.of(cells[3].split(" "))
            .filter(word -> !word.isEmpty())
            .map(word -> Pattern.compile(word.replace("*", ".*")))
            .toList();
    return new SuiteRow(cells[0], cells[1], cells[2], patterns);
  }

  boolean has(String simpleName) {
    return patterns.stream().anyMatch(pattern -> pattern.matcher(simpleName).matches());
  }
}
