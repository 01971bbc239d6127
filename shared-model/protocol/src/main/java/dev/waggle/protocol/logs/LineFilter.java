package dev.waggle.protocol.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Finds lines in one task's log, as {@code grep -F} does, but also across colour codes. */
public final class LineFilter implements LineSink {
  /**
   * A line that was found.
   *
   * @param isContext whether it only stands near a match
   */
  public record Found(long nanos, boolean stderr, boolean isContext, ByteBuffer text) {}

  private static final int BYTE_VALUES = 256;
  private static final byte ESCAPE = 0x1b;

  /** What a terminal does not show: CSI as for colours, OSC as for links, and short escapes. */
  private static final Pattern INVISIBLE =
      Pattern.compile("\\e(?:\\[[0-?]*+[ -/]*+[@-~]|\\][^\\a\\e]*+\\a?|[ -/]*+[0-~])");

  private final LogSearch.Lines wanted;
  private final Consumer<Found> out;
  private final String text;
  private final byte[] pattern;

  /** Only ASCII has one byte for each case of a letter. */
  private final boolean needsDecoding;

  private final byte[] folded = new byte[BYTE_VALUES];

  /** Horspool's table: how far a window may move that ends in this byte. */
  private final int[] shifts = new int[BYTE_VALUES];

  private final Deque<Found> before = new ArrayDeque<>();
  private int beforeBytes;
  private int afterLeft;

  public LineFilter(LogSearch.Lines wanted, Consumer<Found> out) {
    this.wanted = wanted;
    this.out = out;
    text = wanted.ignoreCase() ? fold(wanted.text()) : wanted.text();
    pattern = text.getBytes(UTF_8);
    needsDecoding = wanted.ignoreCase() && !wanted.text().chars().allMatch(c -> c < 0x80);
    for (int b = 0; b < BYTE_VALUES; b++) {
      folded[b] = (byte) (wanted.ignoreCase() && b >= 'A' && b <= 'Z' ? b + 'a' - 'A' : b);
    }
    Arrays.fill(shifts, pattern.length);
    for (int i = 0; i < pattern.length - 1; i++) {
      shifts[pattern[i] & 0xff] = pattern.length - 1 - i;
    }
  }

  @Override
  public void line(long nanos, boolean stderr, byte[] bytes, int from, int to) {
    if (nanos < wanted.sinceNanos() || nanos > wanted.untilNanos()) {
      return;
    }
    boolean isMatch = matchesVisible(bytes, from, to);
    if (!isMatch && afterLeft == 0 && wanted.before() == 0) {
      return;
    }
    Found line =
        new Found(nanos, stderr, !isMatch, ByteBuffer.wrap(Arrays.copyOfRange(bytes, from, to)));
    if (isMatch || afterLeft > 0) {
      before.forEach(out);
      before.clear();
      beforeBytes = 0;
      afterLeft = isMatch ? wanted.after() : afterLeft - 1;
      out.accept(line);
    } else {
      before.add(line);
      beforeBytes += to - from;
      while (before.size() > wanted.before() || beforeBytes > MAX_BYTES) {
        beforeBytes -= before.remove().text().remaining();
      }
    }
  }

  /** A text that has an escape itself is looked for in the line as it was written. */
  private boolean matchesVisible(byte[] bytes, int from, int to) {
    int at = pattern.length == 0 ? to : from;
    while (at < to && bytes[at] != ESCAPE) {
      at++;
    }
    if (at == to || text.indexOf(ESCAPE) >= 0) {
      return matches(bytes, from, to);
    }
    String line = new String(bytes, from, to - from, ISO_8859_1);
    byte[] visible = INVISIBLE.matcher(line).replaceAll("").getBytes(ISO_8859_1);
    return matches(visible, 0, visible.length);
  }

  private boolean matches(byte[] bytes, int from, int to) {
    if (needsDecoding) {
      return fold(new String(bytes, from, to - from, UTF_8)).contains(text);
    }
    int last = pattern.length - 1;
    for (int end = from + last; last >= 0 && end < to; ) {
      int same = 0;
      while (same <= last && folded[bytes[end - same] & 0xff] == pattern[last - same]) {
        same++;
      }
      if (same > last) {
        return true;
      }
      end += shifts[folded[bytes[end] & 0xff] & 0xff];
    }
    return last < 0;
  }

  /** The lower case of a Greek sigma depends on its place in the word. */
  private static String fold(String text) {
    return text.toLowerCase(Locale.ROOT).replace('ς', 'σ');
  }
}
