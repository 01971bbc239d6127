package dev.waggle.cli.migrate;

import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.ShellWord;
import java.util.Locale;
import java.util.regex.Matcher;

/** Escapes names and labels for a terminal or a shell. */
final class Text {
  private Text() {}

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Quotes the text as one shell word. */
  static String quoted(String text) {
    return Printable.isSafe(text)
        ? ShellWord.argument(text)
        : "$'" + printable(text.replace("\\", "\\\\").replace("'", "\\'")) + "'";
  }

  /** Replaces control characters with bash escape sequences. */
  static String printable(String text) {
    return Printable.CONTROL
        .matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement("\\u%04x".formatted((int) found.group().charAt(0))));
  }
}
