package dev.waggle.it.compat;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file with Docker's answers to a script or to {@link SeedArticle}. The first line is {@code of}.
 * Each command follows as {@code === title} and the lines to compare.
 *
 * @param of the random seed, if any, and the {@link #versions}
 */
public record Recording(String of, Answers answers) {
  private static final String TITLE = "=== ";
  private static final String LINE = "  ";
  private static final Pattern VERSION = Pattern.compile("version (\\d+)\\.");

  /** The major versions of the first docker command and the first engine on the PATH. */
  public static String versions() {
    return "client " + major("docker") + ", engine " + major("dockerd");
  }

  private static String major(String program) {
    String printed = Command.of(program, "--version").run().required();
    Matcher version = VERSION.matcher(printed);
    if (!version.find()) {
      throw new IllegalStateException("no version: " + printed);
    }
    return version.group(1);
  }

  /** Reads the answers. Skips the test if they were recorded with other versions or seed. */
  public static Answers read(Path file, String of) throws IOException {
    Recording recording = parse(Files.readString(file));
    assumeTrue(
        recording.of().equals(of),
        () ->
            "Docker's answers were recorded with %s, but here are %s: see docs/design/compat.md"
                .formatted(recording.of(), of));
    return recording.answers();
  }

  public static Recording parse(String text) {
    String of = text.lines().findFirst().orElse("");
    List<Answers.Answer> answers = new ArrayList<>();
    String title = null;
    List<String> lines = new ArrayList<>();
    for (String line : text.lines().skip(1).toList()) {
      if (line.startsWith(TITLE)) {
        if (title != null) {
          answers.add(new Answers.Answer(title, "", lines));
        }
        title = line.substring(TITLE.length());
        lines = new ArrayList<>();
      } else {
        lines.add(line.startsWith(LINE) ? line.substring(LINE.length()) : line);
      }
    }
    if (title != null) {
      answers.add(new Answers.Answer(title, "", lines));
    }
    return new Recording(of, new Answers(answers, true));
  }

  public void write(Path file) {
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, text());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String text() {
    StringBuilder text = new StringBuilder(of).append('\n');
    for (Answers.Answer answer : answers.answers()) {
      text.append(TITLE).append(answer.title()).append('\n');
      answer.lines().forEach(line -> text.append((LINE + line).stripTrailing()).append('\n'));
    }
    return text.toString();
  }
}
