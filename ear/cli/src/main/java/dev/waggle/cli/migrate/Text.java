package dev.waggle.cli.migrate;

import dev.waggle.model.meta.Printable;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names and labels of a swarm as text for a terminal and a shell. */
final class Text {
  private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./-]+");

  private Text() {}

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** One word of a line to type. */
  static String quoted(String text) {
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    return !Printable.is(text)
        ? "$'" + printable(text.replace("\\", "\\\\").replace("'", "\\'")) + "'"
        : "'" + text.replace("'", "'\\''") + "'";
  }

  /** The text with its control characters as the escapes that bash reads. */
  static String printable(String text) {
    return Printable.CONTROL
        .matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement("\\u%04x".formatted((int) found.group().charAt(0))));
  }
}
