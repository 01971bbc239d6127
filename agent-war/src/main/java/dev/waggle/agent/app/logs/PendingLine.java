package dev.waggle.agent.app.logs;

import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.logs.LogFrame;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A complete log line or a task's end marker, ready to be sent. Only its first piece is in memory.
 * The receiver must send or close it.
 *
 * @param rest the file with the text beyond the first piece
 */
record PendingLine(LogFrame first, Optional<FileChannel> rest) implements Closeable {
  static PendingLine end(TaskId task, String fault) {
    return new PendingLine(LogFrame.end(task, fault), Optional.empty());
  }

  /**
   * Sends all pieces, then closes the file.
   *
   * @throws UncheckedIOException if the file cannot be read; the call cannot resume mid-line
   */
  void sendTo(Consumer<LogFrame> out) {
    try {
      out.accept(first);
      int more = first.rest();
      for (int at = 0; at < more; at += LogFrame.TEXT_BYTES) {
        ByteBuffer text = ByteBuffer.allocate(Math.min(LogFrame.TEXT_BYTES, more - at));
        rest.orElseThrow().read(text, at);
        int left = more - at - text.capacity();
        out.accept(
            new LogFrame(LogFrame.Kind.MORE, first.task(), first.nanos(), left, "", text.flip()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      close();
    }
  }

  @Override
  public void close() {
    try {
      if (rest.isPresent()) {
        rest.get().close();
      }
    } catch (IOException _) {
      // The file has no name, and its descriptor is free either way.
    }
  }
}
