package dev.waggle.model.template;

import java.util.Locale;

/**
 * One directive of {@code printf}, such as {@code %-8.2f}.
 *
 * @param precision negative if it has none
 */
record Verb(String flags, int width, int precision, int letter) {
  static final Verb PLAIN = new Verb("", 0, -1, 'v');

  /** Whether the flag has its usual meaning: {@code %#v} and {@code %+v} choose a notation. */
  boolean has(char flag) {
    return flags.indexOf(flag) >= 0 && !(letter == 'v' && (flag == '#' || flag == '+'));
  }

  boolean isGoSyntax() {
    return letter == 'v' && flags.contains("#");
  }

  boolean namesFields() {
    return isGoSyntax() || (letter == 'v' && flags.contains("+"));
  }

  boolean isAmong(String letters) {
    return letters.indexOf(letter) >= 0;
  }

  /** Returns a verb with another letter, the flags in effect, and {@code more} flags. */
  Verb as(int other, String more) {
    return new Verb(
        (letter == 'v' ? flags.replace("#", "").replace("+", "") : flags) + more,
        width,
        precision,
        other);
  }

  boolean padsWithZeros() {
    return has('0') && !has('-');
  }

  String sign(boolean negative) {
    return negative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
  }

  String cased(String digits) {
    return isAmong("XEG") ? digits.toUpperCase(Locale.ROOT) : digits;
  }

  String truncated(String bytes) {
    return precision < 0 ? bytes : Utf8.firstRunes(bytes, precision);
  }

  String padded(String bytes) {
    return padded(bytes, padsWithZeros() ? "0" : " ");
  }

  String padded(String bytes, String filler) {
    if (width == 0) {
      return bytes;
    }
    String padding = filler.repeat(width - (int) Utf8.runes(bytes).limit(width).count());
    return has('-') ? bytes + padding : padding + bytes;
  }

  static String zeros(String digits, int length) {
    return "0".repeat(Math.max(0, length - digits.length())) + digits;
  }
}
