package dev.waggle.protocol.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.protocol.logs.LineFilter.Found;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * One frame of a node's answer to a {@link LogSearch}. Lines come in the order of time.
 *
 * @param label of a line: its service, replica and task, with spaces between them
 * @param line of a warning only the text counts, which continues the node's name
 */
public record SearchFrame(Kind kind, String label, boolean isJob, boolean hasEnded, Found line) {
  private static final int HEAD_BYTES = Integer.BYTES + 3 + Long.BYTES;
  private static final int JOB = 1;
  private static final int ENDED = 2;
  private static final int STDERR = 4;
  private static final int CONTEXT = 8;

  public enum Kind {
    /** Sent every second. */
    ALIVE('A'),
    LINE('L'),
    WARNING('W'),
    END('E');

    private final byte code;

    Kind(char code) {
      this.code = (byte) code;
    }

    private static Kind of(byte code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw new IllegalArgumentException("unknown kind of frame: " + code);
    }
  }

  public static SearchFrame of(Kind kind, String text) {
    return new SearchFrame(kind, "", false, false, new Found(0, true, false, UTF_8.encode(text)));
  }

  public static SearchFrame of(LogOrigin origin, boolean hasEnded, Found line) {
    String label = origin.service() + " " + origin.replica() + " " + origin.task().value();
    return new SearchFrame(Kind.LINE, label, origin.isJob(), hasEnded, line);
  }

  public byte[] encoded() {
    int flags =
        (isJob ? JOB : 0)
            | (hasEnded ? ENDED : 0)
            | (line.stderr() ? STDERR : 0)
            | (line.isContext() ? CONTEXT : 0);
    return ByteBuffer.allocate(HEAD_BYTES + label.length() + line.text().remaining())
        .putInt(line.text().remaining())
        .put((byte) label.length())
        .put(kind.code)
        .put((byte) flags)
        .putLong(line.nanos())
        .put(label.getBytes(ISO_8859_1))
        .put(line.text().duplicate())
        .array();
  }

  /**
   * Reads the next frame, whose text shares the buffer. Consumes nothing if it is incomplete.
   *
   * @throws IllegalArgumentException if the frame is malformed
   */
  public static Optional<SearchFrame> decode(ByteBuffer from) {
    if (from.remaining() < HEAD_BYTES) {
      return Optional.empty();
    }
    int length = from.getInt(from.position());
    byte[] label = new byte[from.get(from.position() + Integer.BYTES) & 0xff];
    if (length < 0 || length > LineSink.MAX_BYTES) {
      throw new IllegalArgumentException("a frame is too long");
    }
    if (from.remaining() < HEAD_BYTES + label.length + length) {
      return Optional.empty();
    }
    Kind kind = Kind.of(from.position(from.position() + Integer.BYTES + 1).get());
    int flags = from.get();
    long nanos = from.getLong();
    ByteBuffer text = from.get(label).slice(from.position(), length);
    from.position(from.position() + length);
    return Optional.of(
        new SearchFrame(
            kind,
            new String(label, ISO_8859_1),
            (flags & JOB) != 0,
            (flags & ENDED) != 0,
            new Found(nanos, (flags & STDERR) != 0, (flags & CONTEXT) != 0, text)));
  }
}
