package dev.waggle.cli.migrate;

import dev.waggle.model.meta.Printable;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes names and labels for a terminal or a shell. */
final class Text {
  private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./-]+");

  private Text() {}

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Quotes the text as one shell word. */
  static String quoted(String text) {
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    return !Printable.isSafe(text)
        ? "$'" + printable(text.replace("\\", "\\\\").replace("'", "\\'")) + "'"
        : "'" + text.replace("'", "'\\''") + "'";
  }

  /** Replaces control characters with bash escape sequences. */
  static String printable(String text) {
    return Printable.CONTROL
        .matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement("\\u%04x".formatted((int) found.group().charAt(0))));
  }
}
