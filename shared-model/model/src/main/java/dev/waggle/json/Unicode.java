package dev.waggle.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Optional;
import java.util.regex.Pattern;

/** Replaces unpaired surrogates, so that text can be encoded as UTF-8. */
final class Unicode {
  private static final char REPLACEMENT = '\uFFFD';

  /** An escape of JSON: a surrogate pair, half of one (the group), or any other. */
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\(?:u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD][c-fC-F]\\p{XDigit}{2}"
              + "|(u[dD][89a-fA-F]\\p{XDigit}{2})|.)");

  private Unicode() {}

  /** Replaces the escapes of unpaired surrogates in JSON. Returns empty if there are none. */
  static Optional<byte[]> repairedEscapes(byte[] json) {
    String text = new String(json, ISO_8859_1);
    String repaired =
        ESCAPE.matcher(text).replaceAll(escape -> escape.group(1) == null ? "$0" : "\\\\ufffd");
    return repaired.equals(text) ? Optional.empty() : Optional.of(repaired.getBytes(ISO_8859_1));
  }

  /** Replaces each unpaired surrogate with U+FFFD, as Go's decoder does. */
  static String repaired(String text) {
    int at = 0;
    while (at < text.length() && !Character.isSurrogate(text.charAt(at))) {
      at++;
    }
    return at == text.length() ? text : replaced(text);
  }

  private static String replaced(String text) {
    StringBuilder result = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!Character.isSurrogate(c)) {
        result.append(c);
      } else if (i + 1 < text.length() && Character.isSurrogatePair(c, text.charAt(i + 1))) {
        result.append(c).append(text.charAt(++i));
      } else {
        result.append(REPLACEMENT);
      }
    }
    return result.toString();
  }
}
