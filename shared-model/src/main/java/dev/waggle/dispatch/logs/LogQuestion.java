package dev.waggle.dispatch.logs;

import dev.waggle.model.id.TaskId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A manager asks for the output of one task. A call may carry many of them, at any time. */
public record LogQuestion(TaskId task, LogWish wish) {
  /**
   * The first byte of a call about logs in this form. An agent hangs up on what it does not know.
   */
  public static final byte PURPOSE = 1;

  public static final int BYTES = LogPiece.ID_BYTES + 3 + 2 * Long.BYTES;

  public byte[] encoded() {
    return ByteBuffer.allocate(BYTES)
        .put(task.value().getBytes(StandardCharsets.US_ASCII))
        .put(flag(wish.stdout()))
        .put(flag(wish.stderr()))
        .put(flag(wish.follow()))
        .putLong(wish.sinceNanos())
        .putLong(wish.tail())
        .array();
  }

  /**
   * Takes {@link #BYTES} bytes.
   *
   * @throws IllegalArgumentException if they name no task
   */
  public static LogQuestion take(ByteBuffer from) {
    return new LogQuestion(
        LogPiece.task(from),
        new LogWish(
            from.get() != 0, from.get() != 0, from.get() != 0, from.getLong(), from.getLong()));
  }

  private static byte flag(boolean set) {
    return (byte) (set ? 1 : 0);
  }
}
