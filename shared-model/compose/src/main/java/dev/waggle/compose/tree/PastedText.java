package dev.waggle.compose.tree;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Names what a copy from a web page or a chat leaves in a file. The parser would blame the
 * indentation.
 */
final class PastedText {
  private static final String NO_BREAK =
      "has a no-break space, which YAML does not take for a space; replace it with a plain one";
  private static final String SPACE = "[\\u00a0\\u2007\\u202f]";

  /** In the indentation, after a list's dash, or around a key's colon. */
  private static final Pattern IN_SYNTAX =
      Pattern.compile("[ -]*+(?:[\\w./<\"'-]++(?:: *+)?)?" + SPACE);

  private static final Pattern IN_KEY =
      Pattern.compile("^-?" + SPACE + "|:" + SPACE + "|" + SPACE + "$");

  /** A list or a mapping that YAML reads as one text. */
  private static final Pattern AS_TEXT = Pattern.compile("(?:-|[\\w./-]++:)?" + SPACE);

  private PastedText() {}

  /**
   * Returns the cause of a syntax error, if it is one of these. A no-break space often breaks only
   * the next line.
   *
   * @param from the line of the last value that was read; earlier ones may be plain text
   */
  static Optional<LoadException> cause(String file, List<String> lines, int from, int to) {
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).startsWith("```") || lines.get(i).startsWith("~~~")) {
        return Optional.of(
            new LoadException(
                Node.at(file, i + 1),
                "is a Markdown fence; keep only the lines between the fences"));
      }
    }
    return IntStream.rangeClosed(from, Math.min(to, lines.size()))
        .filter(line -> IN_SYNTAX.matcher(lines.get(line - 1)).lookingAt())
        .mapToObj(line -> new LoadException(Node.at(file, line), NO_BREAK))
        .findFirst();
  }

  static void checkKey(Node key) {
    if (IN_KEY.matcher(key.raw()).find()) {
      throw new LoadException(key, NO_BREAK);
    }
  }

  /** Checks an unquoted text. One that follows its key on the same line may hold any space. */
  static void checkText(Node text, List<String> lines) {
    Matcher start = AS_TEXT.matcher(text.raw());
    if (start.lookingAt()
        && (text.raw().startsWith(" - ", start.end())
            || lines.get(text.line() - 1).stripLeading().startsWith(start.group()))) {
      throw new LoadException(text, NO_BREAK);
    }
  }
}
