package dev.waggle.protocol.logs;

import dev.waggle.model.id.Ids;
import dev.waggle.model.id.TaskId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * One frame of an agent's log stream. Frames are small, so a manager forwards a line of any length
 * without buffering it.
 *
 * @param nanos when the line was written, since 1970
 * @param rest how many bytes of the line follow at once, in pieces of the kind {@code MORE}
 * @param details what the log driver adds, in Docker's form {@code k=v,k=v}
 * @param text {@link #TEXT_BYTES} at most, and exactly that many if {@code rest} is positive
 */
public record LogFrame(
    Kind kind, TaskId task, long nanos, int rest, String details, ByteBuffer text) {
  public static final int TEXT_BYTES = 16 << 10;
  public static final int DETAILS_BYTES = 16 << 10;

  /** Longer lines are split, because clients hold each line in memory. */
  public static final int LINE_BYTES = 16 << 20;

  static final int ID_BYTES = 25;
  private static final int HEAD_BYTES =
      2 * Character.BYTES + 1 + ID_BYTES + Long.BYTES + Integer.BYTES;
  private static final TaskId NO_TASK = new TaskId("0".repeat(ID_BYTES));

  public enum Kind {
    /** Sent every second. */
    ALIVE(0),
    STDOUT(1),
    STDERR(2),
    MORE(3),
    /** The task's log has ended. The text, if any, is an error message. */
    END(4);

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }

    private static Kind of(byte code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw new IllegalArgumentException("unknown kind of log frame: " + code);
    }
  }

  public static LogFrame alive() {
    return new LogFrame(Kind.ALIVE, NO_TASK, 0, 0, "", ByteBuffer.allocate(0));
  }

  /**
   * @param fault empty if all was sent
   */
  public static LogFrame end(TaskId task, String fault) {
    ByteBuffer text = StandardCharsets.UTF_8.encode(fault);
    return new LogFrame(Kind.END, task, 0, 0, "", text.limit(Math.min(text.limit(), TEXT_BYTES)));
  }

  public boolean beginsLine() {
    return kind == Kind.STDOUT || kind == Kind.STDERR;
  }

  public byte[] encoded() {
    return ByteBuffer.allocate(HEAD_BYTES + details.length() + text.remaining())
        .putChar((char) details.length())
        .putChar((char) text.remaining())
        .put(kind.code)
        .put(task.value().getBytes(StandardCharsets.US_ASCII))
        .putLong(nanos)
        .putInt(rest)
        .put(details.getBytes(StandardCharsets.ISO_8859_1))
        .put(text.duplicate())
        .array();
  }

  /**
   * Reads the next frame, whose text shares the buffer. Consumes nothing if it is incomplete.
   *
   * @throws IllegalArgumentException if the frame is malformed
   */
  public static Optional<LogFrame> decode(ByteBuffer from) {
    if (from.remaining() < HEAD_BYTES) {
      return Optional.empty();
    }
    int details = from.getChar(from.position());
    int text = from.getChar(from.position() + Character.BYTES);
    if (details > DETAILS_BYTES || text > TEXT_BYTES) {
      throw new IllegalArgumentException("a log frame is too long");
    }
    if (from.remaining() < HEAD_BYTES + details + text) {
      return Optional.empty();
    }
    from.position(from.position() + 2 * Character.BYTES);
    LogFrame logFrame =
        new LogFrame(
            Kind.of(from.get()),
            task(from),
            from.getLong(),
            from.getInt(),
            string(from, details),
            from.slice(from.position(), text));
    from.position(from.position() + text);
    if (logFrame.rest < 0
        || logFrame.rest > LINE_BYTES
        || (logFrame.rest > 0 && text < TEXT_BYTES)) {
      throw new IllegalArgumentException(
          "a log frame has an invalid remaining length: " + logFrame.rest);
    }
    return Optional.of(logFrame);
  }

  static TaskId task(ByteBuffer from) {
    String id = string(from, ID_BYTES);
    if (!Ids.isWellFormed(id)) {
      throw new IllegalArgumentException("invalid task id");
    }
    return new TaskId(id);
  }

  private static String string(ByteBuffer from, int length) {
    byte[] bytes = new byte[length];
    from.get(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
