package dev.waggle.model.values;

import dev.waggle.model.spec.Payload;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/**
 * A file's text, without byte order marks and with LF line ends.
 *
 * @param invalidLine the first line that is not text in {@link Payload#charset}; else 0
 */
public record DecodedText(String text, int invalidLine) {
  public static DecodedText of(Payload file) {
    CharBuffer chars = CharBuffer.allocate(file.size());
    boolean isValid =
        !file.charset().newDecoder().decode(ByteBuffer.wrap(file.bytes()), chars, true).isError();
    String text = clean(chars.flip().toString());
    int end = (text + '\0').indexOf('\0'); // UTF-16 without its mark is valid UTF-8, with NULs
    boolean isWhole = isValid && end == text.length();
    return new DecodedText(
        text, isWhole ? 0 : (int) (text.substring(0, end) + ".").lines().count());
  }

  /** Concatenated files have a BOM in the middle, and Windows's {@code copy} appends Ctrl-Z. */
  private static String clean(String text) {
    return text.replaceAll("\r\r?\n|\r", "\n").replaceAll("(?m)^\\uFEFF+|\\x1a\\z", "");
  }
}
