package dev.waggle.manager.core.agents.logs;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.meta.Printable;
import dev.waggle.protocol.logs.LogDetails;
import dev.waggle.protocol.logs.LogTime;
import dev.waggle.protocol.logs.SearchFrame;
import java.nio.ByteBuffer;
import java.time.Instant;

/** Writes a search's response as Docker writes logs: a frame with time, details and text. */
final class SearchFormat {
  private static final int HEADER_BYTES = 8;
  private static final int MAX_WARNING = 500;

  private SearchFormat() {}

  /**
   * @param label the frame's service, replica and task
   * @param node the id of the node that was called, so that it cannot pose as another
   */
  static String details(String[] label, String node, String hostname) {
    StringBuilder name = new StringBuilder();
    for (byte b : hostname.getBytes(UTF_8)) {
      boolean isPlain = b == '-' || b == '.' || (b > 0 && Character.isLetterOrDigit(b));
      name.append(isPlain ? Character.toString(b) : "%%%02X".formatted(b));
    }
    return String.join(
        ",",
        LogDetails.NODE_ID + "=" + node,
        LogDetails.SERVICE + "=" + label[0],
        LogDetails.TASK + "=" + label[2],
        LogDetails.NODE + "=" + name,
        LogDetails.REPLICA + "=" + label[1]);
  }

  static ByteBuffer line(String details, SearchFrame frame) {
    String flags =
        flag(LogDetails.JOB, frame.isJob())
            + flag(LogDetails.ENDED, frame.hasEnded())
            + flag(LogDetails.CONTEXT, frame.line().isContext());
    return frame(frame.line().stderr(), frame.line().nanos(), details + flags, frame.line().text());
  }

  static ByteBuffer warning(Instant time, String text) {
    ByteBuffer printable = UTF_8.encode(Printable.cut(Printable.line(text), MAX_WARNING));
    return frame(true, LogTime.nanos(time), LogDetails.WARNING + "=true", printable);
  }

  private static String flag(String key, boolean isSet) {
    return isSet ? "," + key + "=true" : "";
  }

  private static ByteBuffer frame(boolean stderr, long nanos, String details, ByteBuffer text) {
    byte[] head = (LogTime.text(nanos) + " " + details + " ").getBytes(US_ASCII);
    int length = head.length + text.remaining() + 1;
    return ByteBuffer.allocate(HEADER_BYTES + length)
        .putInt((stderr ? 2 : 1) << 24)
        .putInt(length)
        .put(head)
        .put(text.duplicate())
        .put((byte) '\n')
        .flip();
  }
}
