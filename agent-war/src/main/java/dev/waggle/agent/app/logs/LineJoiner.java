package dev.waggle.agent.app.logs;

import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.logs.LogFrame;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Joins the parts of one log stream into lines, because a line is sent with its length first. Text
 * that exceeds one {@link LogFrame} is buffered in an unlinked temporary file.
 */
final class LineJoiner implements Closeable {
  private final TaskId task;
  private final LogFrame.Kind kind;
  private final Path scratch;
  private final Consumer<PendingLine> out;
  private ByteBuffer first = ByteBuffer.allocate(0);
  private @Nullable FileChannel rest;
  private int length;
  private long nanos;
  private String details = "";

  LineJoiner(TaskId task, LogFrame.Kind kind, Path scratch, Consumer<PendingLine> out) {
    this.task = task;
    this.kind = kind;
    this.scratch = scratch;
    this.out = out;
  }

  void add(long partNanos, String partDetails, ByteBuffer part) throws IOException {
    if (!part.hasRemaining()) {
      return;
    }
    if (length + part.remaining() > LogFrame.LINE_BYTES) {
      flush();
    }
    if (length == 0) {
      nanos = partNanos;
      details = partDetails.length() > LogFrame.DETAILS_BYTES ? "" : partDetails;
    }
    length += part.remaining();
    int fits = Math.min(part.remaining(), LogFrame.TEXT_BYTES - first.remaining());
    if (fits > 0) {
      first =
          ByteBuffer.allocate(first.remaining() + fits)
              .put(first)
              .put(part.slice(part.position(), fits))
              .flip();
      part.position(part.position() + fits);
    }
    while (part.hasRemaining()) {
      rest().write(part);
    }
    if (part.get(part.limit() - 1) == '\n') {
      flush();
    }
  }

  private FileChannel rest() throws IOException {
    if (rest == null) {
      rest =
          FileChannel.open(
              Files.createTempFile(scratch, "line", ""),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    return rest;
  }

  /** Sends the buffered text as a line. */
  void flush() throws IOException {
    if (length == 0) {
      return;
    }
    int more = length - first.remaining();
    PendingLine line =
        new PendingLine(
            new LogFrame(kind, task, nanos, more, details, first), Optional.ofNullable(rest));
    rest = null;
    close();
    out.accept(line);
  }

  /** Discards the buffered text. */
  @Override
  public void close() throws IOException {
    first = ByteBuffer.allocate(0);
    length = 0;
    if (rest != null) {
      rest.close();
      rest = null;
    }
  }
}
