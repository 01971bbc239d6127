package dev.waggle.model.policy;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sizes as the docker command takes them: {@code 256m}, {@code 1.5GB}. Units are powers of 1024.
 */
public final class ByteSize {
  private static final Pattern SIZE =
      Pattern.compile("(\\d+(?:\\.\\d+)?) ?(?:([kmgt])(?:i?b)?|b?)");
  private static final long MAX_BYTES = 1L << 50;

  private ByteSize() {}

  /** Empty unless the text is a size from one byte to a petabyte. */
  public static Optional<Long> parse(String text) {
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      return Optional.empty();
    }
    int unit = size.group(2) == null ? 0 : "kmgt".indexOf(size.group(2)) + 1;
    double bytes = Math.scalb(Double.parseDouble(size.group(1)), 10 * unit);
    return bytes >= 1 && bytes <= (double) MAX_BYTES ? Optional.of((long) bytes) : Optional.empty();
  }
}
