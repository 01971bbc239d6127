package dev.waggle.compose.tree;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets our YAML parser accept input that Go's accepts: {@code [wget, -O, -]}, {@code [serve, :80]},
 * {@code &php8.3} and {@code "it\'s"}. The special character is replaced with a Unicode
 * noncharacter for parsing, and restored in each value. So needless masking is harmless.
 */
final class YamlMasks {
  private static final Pattern SPECIAL =
      Pattern.compile("\\\\[\\\\']|-(?=[,\\]}])|(?<=[\\[, ]):(?=[\\w$])|[&*][\\w.-]++");
  private static final char DASH = 0xfdd0;
  private static final char COLON = 0xfdd1;
  private static final char DOT = 0xfdd2;
  private static final char BACKSLASH = 0xfdd3;

  private YamlMasks() {}

  static boolean isMask(char c) {
    return c >= DASH && c <= BACKSLASH;
  }

  static String mask(String text) {
    return SPECIAL.matcher(text).replaceAll(hit -> Matcher.quoteReplacement(masked(hit.group())));
  }

  static String unmask(String value, boolean doubleQuoted) {
    return value
        .replace(DASH, '-')
        .replace(COLON, ':')
        .replace(DOT, '.')
        .replace(String.valueOf(BACKSLASH), doubleQuoted ? "" : "\\");
  }

  private static String masked(String hit) {
    return switch (hit) {
      case "-" -> String.valueOf(DASH);
      case ":" -> String.valueOf(COLON);
      case "\\'" -> BACKSLASH + "'";
      default -> hit.replace('.', DOT);
    };
  }
}
