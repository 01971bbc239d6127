package dev.waggle.it.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The steps of {@code docs/guides/tutorial.md}, in the page's order. */
final class Tutorial {
  sealed interface Step {}

  /** A fenced block. Its first line names the file after the language. */
  record File(String name, String text) implements Step {}

  /** What the reader does by hand: bold words that begin with "Now". */
  record ByHand(String words) implements Step {}

  /** An indented line that begins with {@code $}, and the output below it. */
  record Typed(String line, String shown) implements Step {
    /** Returns the shown lines that the real output lacks. Each needs a line of its own. */
    List<String> missingIn(String output) {
      // The star of `docker node ls` marks whichever machine was asked.
      List<String> real = new ArrayList<>(output.replace(" * ", " ").lines().toList());
      List<String> missing = new ArrayList<>();
      for (String one : shown.replace(" * ", " ").lines().map(String::strip).toList()) {
        if (!one.isEmpty() && !one.equals("...")) {
          real.stream()
              .filter(pattern(one).asPredicate())
              .findFirst()
              .ifPresentOrElse(real::remove, () -> missing.add(one));
        }
      }
      return missing;
    }
  }

  /** Any other indented line is a step too, so that no command can hide from the test. */
  private static final Pattern STEP =
      Pattern.compile(
          "(?m)^```\\w* ?(.*)\n((?s:.*?))^```$"
              + "|\\*\\*Now ([^*]+)\\*\\*"
              + "|^    (?:\\$ )?(.+)\n((?:\n?    (?!\\$ ).*\n)*)");

  /** The parts of a shown line. Replicas and a status of 200 are exact, and other numbers vary. */
  private static final Pattern PART =
      Pattern.compile(
          "(?<cut>\\.{3})|(?<space> +)|(?<rule>-{3,})|\\d/\\d|200\\b|(?<number>[a-z]*\\d(?:\\.?[^\\W_])*)|[a-zA-Z]+|.");

  private Tutorial() {}

  /** Returns the chapters. Each begins with its heading. */
  static List<String> chapters() throws IOException {
    return List.of(Files.readString(Path.of("../docs/guides/tutorial.md")).split("(?m)^## "));
  }

  static List<Step> steps(String chapter) {
    return STEP.matcher(chapter).results().map(Tutorial::step).toList();
  }

  private static Step step(MatchResult found) {
    if (found.group(1) != null) {
      return new File(found.group(1), found.group(2));
    }
    if (found.group(3) != null) {
      return new ByHand(found.group(3));
    }
    return new Typed(found.group(4), found.group(5));
  }

  private static Pattern pattern(String shown) {
    StringBuilder pattern = new StringBuilder();
    for (Matcher part = PART.matcher(shown); part.find(); ) {
      if (part.group("cut") != null) {
        pattern.append(".*");
      } else if (part.group("space") != null) {
        pattern.append(" *");
      } else if (part.group("rule") != null) {
        pattern.append("-+");
      } else {
        pattern.append(part.group("number") != null ? "[\\w.]+" : Pattern.quote(part.group()));
      }
    }
    return Pattern.compile(pattern.toString());
  }
}
