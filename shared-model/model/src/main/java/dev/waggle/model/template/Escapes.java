package dev.waggle.model.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URLEncoder;
import java.util.HexFormat;
import java.util.Locale;

/** Escapes byte strings for Go, HTML, JavaScript and URLs. */
final class Escapes {
  /** The control characters that Go writes as a backslash and one of {@link #LETTERS}. */
  static final String CONTROLS = "\007\b\f\n\r\t\013";

  static final String LETTERS = "abfnrtv";

  private static final HexFormat HEX = HexFormat.of();

  private Escapes() {}

  static String quoted(String bytes) {
    return quoted(bytes, '"', false);
  }

  static String quoted(String bytes, char quote, boolean onlyAscii) {
    StringBuilder out = new StringBuilder().append(quote);
    for (int i = 0; i < bytes.length(); i = Utf8.after(bytes, i)) {
      int rune = Utf8.runeAt(bytes, i);
      if (rune == quote || rune == '\\') {
        out.append('\\').append((char) rune);
      } else if (Utf8.isPrintable(rune) && (rune < 0x80 || !onlyAscii)) {
        out.append(bytes, i, Utf8.after(bytes, i));
      } else if (CONTROLS.indexOf(rune) >= 0) {
        out.append('\\').append(LETTERS.charAt(CONTROLS.indexOf(rune)));
      } else if (rune < 0x80) {
        out.append("\\x").append(HEX.toHexDigits(bytes.charAt(i), 2));
      } else {
        out.append(rune > 0xffff ? "\\U" : "\\u")
            .append(HEX.toHexDigits(rune, rune > 0xffff ? 8 : 4));
      }
    }
    return out.append(quote).toString();
  }

  static boolean fitsBackquotes(String bytes) {
    return Utf8.runes(bytes)
        .allMatch(
            rune -> (rune >= ' ' || rune == '\t') && rune != '`' && rune != 0x7f && rune != 0xfeff);
  }

  /** Such as {@code U+00E9}, and with the glyph {@code U+00E9 'é'}. */
  static String codePoint(long rune, int digits, boolean glyph) {
    boolean shown = glyph && Utf8.isRune(rune) && Utf8.isPrintable((int) rune);
    return "U+" + upperHex(rune, digits) + (shown ? " '" + Utf8.bytes((int) rune) + "'" : "");
  }

  private static String upperHex(long number, int digits) {
    return Verb.zeros(Long.toHexString(number).toUpperCase(Locale.ROOT), digits);
  }

  static String html(String bytes) {
    return bytes
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&#34;")
        .replace("'", "&#39;")
        .replace("\0", Utf8.bytes(0xfffd));
  }

  static String js(String bytes) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < bytes.length(); i = Utf8.after(bytes, i)) {
      int rune = Utf8.runeAt(bytes, i);
      boolean visible = Utf8.isPrintable(rune) || rune == 0x7f || rune == Utf8.INVALID;
      if (!visible || "<>&=".indexOf(rune) >= 0) {
        out.append("\\u").append(upperHex(rune, 4));
      } else {
        out.append("\\'\"".indexOf(rune) >= 0 ? "\\" : "").append(bytes, i, Utf8.after(bytes, i));
      }
    }
    return out.toString();
  }

  static String urlQuery(String bytes) {
    return URLEncoder.encode(bytes, ISO_8859_1).replace("*", "%2A").replace("%7E", "~");
  }
}
