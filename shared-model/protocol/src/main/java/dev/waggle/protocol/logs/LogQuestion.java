package dev.waggle.protocol.logs;

import dev.waggle.model.id.TaskId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A manager's request for one task's logs. A call may carry many requests, at any time. */
public record LogQuestion(TaskId task, LogSelection selection, Order order) {
  /** The first byte of a log call. An agent closes a call whose first byte it does not know. */
  public static final byte CALL_TYPE = 1;

  public static final int BYTES = LogFrame.ID_BYTES + 3 + 2 * Long.BYTES;

  /**
   * Whether the lines are merged by time with those of other requests. Encoded as the value of the
   * stdout and stderr flags.
   */
  public enum Order {
    ANY,
    /** Sorted, and another request follows before the first line is sent. */
    SORTED,
    /** Sorted, and the last request of its batch. */
    SORTED_LAST
  }

  public LogQuestion(TaskId task, LogSelection selection) {
    this(task, selection, Order.ANY);
  }

  public byte[] encoded() {
    return ByteBuffer.allocate(BYTES)
        .put(task.value().getBytes(StandardCharsets.US_ASCII))
        .put(streamFlag(selection.stdout()))
        .put(streamFlag(selection.stderr()))
        .put((byte) (selection.follow() ? 1 : 0))
        .putLong(selection.sinceNanos())
        .putLong(selection.tail())
        .array();
  }

  /**
   * Reads one request of {@link #BYTES} bytes.
   *
   * @throws IllegalArgumentException if the task id is malformed
   */
  public static LogQuestion decode(ByteBuffer from) {
    TaskId task = LogFrame.task(from);
    byte stdout = from.get();
    byte stderr = from.get();
    return new LogQuestion(
        task,
        new LogSelection(stdout != 0, stderr != 0, from.get() != 0, from.getLong(), from.getLong()),
        switch (stdout | stderr) {
          case 2 -> Order.SORTED;
          case 3 -> Order.SORTED_LAST;
          default -> Order.ANY;
        });
  }

  private byte streamFlag(boolean wanted) {
    byte set =
        switch (order) {
          case ANY -> 1;
          case SORTED -> 2;
          case SORTED_LAST -> 3;
        };
    return wanted ? set : 0;
  }
}
