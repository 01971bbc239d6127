package dev.waggle.it.soak;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

/** Prints the progress, also into a file, and collects the violations. */
final class Report {
  private final Path file = Site.RESULTS.resolve("report.txt");
  private final List<String> violations = new ArrayList<>();

  Report() throws IOException {
    Files.createDirectories(Site.RESULTS);
    Files.writeString(file, "");
  }

  /** Prints a line with the UTC time, for matching it with the nodes' logs. */
  void progress(String text) {
    print(LocalTime.now(ZoneOffset.UTC).format(DateTimeFormatter.ofPattern("HH:mm:ss ")) + text);
  }

  void table(String title, List<String> lines) {
    print("\n" + title);
    lines.forEach(this::print);
  }

  /** Records a violation. The run continues, so that it can find others. */
  void violation(String text) {
    violations.add(text);
    progress("VIOLATION " + text);
  }

  List<String> violations() {
    return List.copyOf(violations);
  }

  private void print(String line) {
    System.out.println(line);
    try {
      Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
