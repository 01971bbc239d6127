package dev.waggle.compose.project;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.spec.Payload;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;

/**
 * A file's text, decoded from any encoding, without byte order marks and with LF line ends.
 *
 * @param invalidLine the first line that is not Unicode, so that Windows-1252 was assumed; else 0
 */
record DecodedText(String text, int invalidLine) {
  static DecodedText of(Payload file) {
    byte[] bytes = file.bytes();
    CharBuffer chars = CharBuffer.allocate(bytes.length);
    boolean invalid =
        charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes), chars, true).isError();
    String valid = clean(chars.flip().toString());
    return invalid
        ? new DecodedText(
            clean(new String(bytes, Charset.forName("windows-1252"))),
            (int) (valid + ".").lines().count())
        : new DecodedText(valid, 0);
  }

  private static Charset charset(byte[] bytes) {
    if (bytes.length < 2) {
      return UTF_8;
    }
    if ((bytes[0] & 0xfe) == 0xfe) {
      return UTF_16;
    }
    if (bytes[0] == 0) {
      return UTF_16BE;
    }
    return bytes[1] == 0 ? UTF_16LE : UTF_8;
  }

  /** Concatenated files have a BOM in the middle, and Windows's {@code copy} appends Ctrl-Z. */
  private static String clean(String text) {
    return text.replaceAll("\r\r?\n|\r", "\n").replaceAll("(?m)^\\uFEFF+|\\x1a\\z", "");
  }
}
