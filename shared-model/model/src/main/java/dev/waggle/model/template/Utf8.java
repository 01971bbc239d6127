package dev.waggle.model.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.stream.IntStream;

/** Converts between text and Go byte strings, which are held as one char per UTF-8 byte. */
final class Utf8 {
  /** Stands for a byte that begins no valid sequence. */
  static final int INVALID = -1;

  private Utf8() {}

  static String bytes(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  static String bytes(int rune) {
    return bytes(Character.toString(rune));
  }

  static String text(String bytes) {
    return new String(bytes.getBytes(ISO_8859_1), UTF_8);
  }

  static boolean isRune(long number) {
    return number >= 0
        && number <= Character.MAX_CODE_POINT
        && (number < Character.MIN_SURROGATE || number > Character.MAX_SURROGATE);
  }

  /** The code point that begins at the index, or {@link #INVALID}. */
  static int runeAt(String bytes, int index) {
    int first = bytes.charAt(index);
    if (first < 0x80) {
      return first;
    }
    int length = Integer.numberOfLeadingZeros(~first << 24);
    if (length < 2 || length > 4 || index + length > bytes.length()) {
      return INVALID;
    }
    int rune = first & (0x7f >> length);
    for (int i = index + 1; i < index + length; i++) {
      if (bytes.charAt(i) >> 6 != 0b10) {
        return INVALID;
      }
      rune = (rune << 6) | (bytes.charAt(i) & 0x3f);
    }
    return isRune(rune) && length(rune) == length ? rune : INVALID;
  }

  /** Returns the index after the code point that starts at {@code index}. */
  static int after(String bytes, int index) {
    return index + length(runeAt(bytes, index));
  }

  private static int length(int rune) {
    return rune < 0x80 ? 1 : rune < 0x800 ? 2 : rune < 0x10000 ? 3 : 4;
  }

  static IntStream runes(String bytes) {
    return IntStream.iterate(0, i -> i < bytes.length(), i -> after(bytes, i))
        .map(i -> runeAt(bytes, i));
  }

  static String firstRunes(String bytes, int count) {
    int end = 0;
    for (int n = 0; n < count && end < bytes.length(); n++) {
      end = after(bytes, end);
    }
    return bytes.substring(0, end);
  }

  static boolean isPrintable(int rune) {
    return switch (Character.getType(rune)) {
      case Character.UNASSIGNED,
          Character.CONTROL,
          Character.FORMAT,
          Character.PRIVATE_USE,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SPACE_SEPARATOR ->
          rune == ' ';
      default -> true;
    };
  }
}
