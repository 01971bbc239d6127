package dev.waggle.it.golden;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The file {@code walk}: the order of the recorded calls, and what happens between them. */
final class Walk {
  static final Path RESOURCES = Path.of("src/test/resources/dev/waggle/it/golden").toAbsolutePath();
  private static final List<String> CALLS = Calls.names();

  enum Verb {
    PLAY,
    REPEAT,
    START,
    INTERRUPT,
    RUN,
    ALWAYS,
    INSTEAD,
    AWAIT,
    LET,
    ID,
    COUNT,
    USE,
    LEADER,
    OFF,
    BOOT
  }

  /** One line of the file. */
  record Step(int line, String section, Verb verb, String text) {
    String firstWord() {
      return text.split(" ", 2)[0];
    }

    /** What follows the first word and, if there is one, an equals sign. */
    String rest() {
      return text.split(" (= )?", 2)[1];
    }

    /** The names of the calls that the first word means: {@code 07} or {@code 01-30}. */
    List<String> calls() {
      String[] ends = firstWord().split("-", -1);
      return CALLS.stream()
          .filter(name -> Calls.number(name).compareTo(section + "/" + ends[0]) >= 0)
          .filter(name -> Calls.number(name).compareTo(section + "/" + ends[ends.length - 1]) <= 0)
          .toList();
    }
  }

  private Walk() {}

  /** Returns the steps of these sections, plus the setup steps of skipped earlier sections. */
  static List<Step> through(SortedSet<String> sections) throws IOException {
    List<String> lines = Files.readAllLines(RESOURCES.resolve("walk"));
    List<Step> steps = new ArrayList<>();
    String section = "";
    for (int i = 0; i < lines.size() && section.compareTo(sections.last()) <= 0; i++) {
      String[] words = lines.get(i).split(" ", 2);
      if (words[0].equals("section")) {
        section = words[1];
      } else if (!words[0].isEmpty() && !words[0].equals("#")) {
        Verb verb = Verb.valueOf(words[0].toUpperCase(Locale.ROOT));
        if (verb == Verb.ALWAYS || sections.contains(section) != (verb == Verb.INSTEAD)) {
          steps.add(new Step(i + 1, section, verb, words[1]));
        }
      }
    }
    return steps;
  }

  /** The sections that a text like {@code 00-04,09} names. */
  static SortedSet<String> sections(String text) {
    SortedSet<String> sections = new TreeSet<>();
    for (String range : text.split(",", -1)) {
      String[] ends = range.split("-", -1);
      IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]))
          .forEach(number -> sections.add("%02d".formatted(number)));
    }
    return sections;
  }
}
