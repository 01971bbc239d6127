package dev.waggle.agent.adapter.store;

import dev.waggle.protocol.logs.LineSink;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

/** Reads what {@link PieceWriter} wrote. It parses in place: a search reads millions of lines. */
public final class PieceReader implements Closeable {
  private static final int HEAD_BYTES = "2026-01-02T13:23:37.000000000Z out ".length();
  private static final int BUFFER_BYTES = 32 << 10;

  private final InputStream in;
  private byte[] buffer = new byte[BUFFER_BYTES];
  private int filled;

  PieceReader(Path file) throws IOException {
    InputStream plain = Files.newInputStream(file);
    try {
      in = new GZIPInputStream(plain, BUFFER_BYTES / 2);
    } catch (IOException e) {
      plain.close();
      throw e;
    }
  }

  /** Passes on the next few lines. Returns false at the end. */
  public boolean read(LineSink sink) throws IOException {
    if (filled > HEAD_BYTES + LineSink.MAX_BYTES) {
      throw new IOException("a line is too long");
    }
    if (filled == buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.min(2 * filled, HEAD_BYTES + LineSink.MAX_BYTES + 1));
    }
    byte[] bytes = buffer;
    int read = in.read(bytes, filled, bytes.length - filled);
    int end = filled + Math.max(0, read);
    int line = 0;
    for (int at = Math.max(filled, HEAD_BYTES); at < end; at++) {
      if (bytes[at] == '\n') {
        sink.line(nanos(line), bytes[line + HEAD_BYTES - 4] == 'e', bytes, line + HEAD_BYTES, at);
        line = at + 1;
        at += HEAD_BYTES;
      }
    }
    filled = end - line;
    System.arraycopy(bytes, line, bytes, 0, filled);
    return read >= 0;
  }

  private long nanos(int at) throws IOException {
    try {
      long day = LocalDate.of(number(at, 4), number(at + 5, 2), number(at + 8, 2)).toEpochDay();
      long minute = (day * 24 + number(at + 11, 2)) * 60 + number(at + 14, 2);
      return (minute * 60 + number(at + 17, 2)) * 1_000_000_000 + number(at + 20, 9);
    } catch (DateTimeException e) {
      throw new IOException("a line has no timestamp", e);
    }
  }

  private int number(int from, int digits) {
    int number = 0;
    for (int at = from; at < from + digits; at++) {
      number = 10 * number + buffer[at] - '0';
    }
    return number;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
