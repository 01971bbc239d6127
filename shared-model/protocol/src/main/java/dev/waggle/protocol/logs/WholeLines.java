package dev.waggle.protocol.logs;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * Joins the parts into which an engine splits a task's long lines, so that a text is found whole.
 */
public final class WholeLines {
  private final LineSink out;
  private final Pending stdout = new Pending(false);
  private final Pending stderr = new Pending(true);

  public WholeLines(LineSink out) {
    this.out = out;
  }

  public void add(boolean isStderr, long nanos, ByteBuffer part) {
    Pending line = isStderr ? stderr : stdout;
    byte[] bytes = new byte[part.remaining()];
    part.get(bytes);
    int from = 0;
    for (int at = 0; at < bytes.length; at++) {
      boolean isEnd = bytes[at] == '\n';
      if (isEnd || line.size + at - from == LineSink.MAX_BYTES) {
        line.end(nanos, bytes, from, at);
        from = isEnd ? at + 1 : at;
      }
    }
    line.add(nanos, bytes, from, bytes.length);
  }

  /** Passes on the last lines, which may lack their newline. */
  public void flush() {
    stdout.flush();
    stderr.flush();
  }

  private final class Pending {
    private final boolean isStderr;
    private ByteArrayOutputStream text = new ByteArrayOutputStream(0);
    private int size;
    private long beganNanos;

    Pending(boolean isStderr) {
      this.isStderr = isStderr;
    }

    void add(long nanos, byte[] bytes, int from, int to) {
      beganNanos = size == 0 ? nanos : beganNanos;
      text.write(bytes, from, to - from);
      size += to - from;
    }

    void end(long nanos, byte[] bytes, int from, int to) {
      if (size == 0) {
        out.line(nanos, isStderr, bytes, from, to);
      } else {
        add(nanos, bytes, from, to);
        flush();
      }
    }

    void flush() {
      if (size > 0) {
        byte[] whole = text.toByteArray();
        text = new ByteArrayOutputStream(0);
        size = 0;
        out.line(beganNanos, isStderr, whole, 0, whole.length);
      }
    }
  }
}
