package dev.waggle.model.meta;

import java.util.regex.Pattern;

/** Sanitizes text, so that it cannot control a terminal, break a line or reorder other text. */
public final class Printable {
  /** C0, DEL, C1, the bidirectional controls, and the separators of lines and paragraphs. */
  public static final Pattern CONTROL =
      Pattern.compile("[\\p{Cc}\\u061c\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u2069]");

  public static final String ELLIPSIS = "…";

  private Printable() {}

  public static boolean isSafe(String text) {
    return !CONTROL.matcher(text).find();
  }

  /** The text with a space for each control character, so that its words stay apart. */
  public static String line(String text) {
    // Each report of each task passes here, and most are plain ASCII.
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return CONTROL.matcher(text).replaceAll(" ");
      }
    }
    return text;
  }

  /** Truncates the text to at most {@code maxLength} chars, never splitting a surrogate pair. */
  public static String cut(String text, int maxLength) {
    if (text.length() <= maxLength) {
      return text;
    }
    int end = maxLength - ELLIPSIS.length();
    return text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end)
        + ELLIPSIS;
  }
}
