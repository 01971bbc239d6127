package dev.waggle.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.protocol.Headers;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One connection of {@link LocalHttp}. It streams the response, and joins its chunks. */
public final class LocalHttpExchange implements AutoCloseable {
  private static final int PART_BYTES = 64 << 10;
  private static final int MAX_BYTES = 16 << 20;
  private static final int MAX_LINE_BYTES = 64 << 10;
  private static final long UNTIL_CLOSED = Long.MAX_VALUE;

  private final InputStream in;
  private final CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
  private Optional<Duration> maxSilence = Optional.empty();
  private int status;
  private Optional<String> warning = Optional.empty();
  private boolean moreChunks;

  /** The remaining bytes of the body, or of the current chunk. */
  private long remaining = UNTIL_CLOSED;

  /**
   * Reads a response from any connection.
   *
   * @param atEnd called once: true on timeout, when it must end the connection; else false on close
   */
  @SuppressWarnings("FutureReturnValueIgnored")
  public LocalHttpExchange(InputStream connection, Duration limit, Consumer<Boolean> atEnd) {
    in = new BufferedInputStream(connection);
    timedOut.completeOnTimeout(true, limit.toNanos(), TimeUnit.NANOSECONDS).thenAccept(atEnd);
  }

  /** The timeout closes the channel. That also ends a connect to a server whose backlog is full. */
  static LocalHttpExchange send(Path socket, byte[] request, Duration limit) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    LocalHttpExchange exchange =
        new LocalHttpExchange(Channels.newInputStream(channel), limit, _ -> disconnect(channel));
    try {
      channel.connect(UnixDomainSocketAddress.of(socket));
      Channels.newOutputStream(channel).write(request);
      return exchange;
    } catch (IOException e) {
      exchange.close();
      throw exchange.translate(e);
    }
  }

  /** Also times out if one read takes this long. For long answers that report their progress. */
  public void limitSilence(Duration limit) {
    maxSilence = Optional.of(limit);
  }

  /** Waits for the head of the response. */
  public int status() throws IOException {
    if (status == 0) {
      readHead();
    }
    return status;
  }

  /** Returns the head's {@link Headers#WARNING}, once that has been read. */
  public Optional<String> warning() {
    return warning;
  }

  /**
   * The next part of the body; empty at its end.
   *
   * @throws IOException if the body is cut off, or on timeout
   */
  public byte[] read() throws IOException {
    status();
    if (remaining == 0 && moreChunks) {
      remaining = number(line().split(";", 2)[0], 16);
      moreChunks = remaining > 0;
      if (!moreChunks) {
        line(); // read the final CRLF, or the server would log a write error
      }
    }
    int size = (int) Math.min(remaining, PART_BYTES);
    byte[] part = bytes(size);
    if (remaining != UNTIL_CLOSED) {
      if (part.length < size) {
        throw truncated();
      }
      remaining -= size;
      if (remaining == 0 && moreChunks) {
        line();
      }
    }
    return part;
  }

  /** The body as it arrives, or the raw connection after an upgrade. */
  public InputStream body() throws IOException {
    status();
    return remaining == UNTIL_CLOSED
        ? in
        : new InputStream() {
          private InputStream part = InputStream.nullInputStream();

          @Override
          public int read() throws IOException {
            return current().read();
          }

          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            return length == 0 ? 0 : current().read(bytes, offset, length);
          }

          private InputStream current() throws IOException {
            if (part.available() == 0) {
              part = new ByteArrayInputStream(LocalHttpExchange.this.read());
            }
            return part;
          }
        };
  }

  /** The whole response, with a body of at most 16 MiB. */
  public HttpAnswer answer() throws IOException {
    return answer(MAX_BYTES);
  }

  public HttpAnswer answer(int maxBytes) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] part = read(); part.length > 0; part = read()) {
      body.write(part);
      if (body.size() > maxBytes) {
        throw new IOException("the answer is larger than " + maxBytes + " bytes");
      }
    }
    return new HttpAnswer(status, body.toByteArray());
  }

  private void readHead() throws IOException {
    String start = new String(bytes("HTTP/1.1 200".length()), ISO_8859_1);
    if (!start.matches("HTTP/1\\.\\d [1-9]\\d\\d")) {
      throw translate(
          new IOException(
              start.isEmpty() ? "the connection was closed" : "the answer is not HTTP"));
    }
    line();
    for (String header = line(); !header.isEmpty(); header = line()) {
      String[] field = header.toLowerCase(Locale.ROOT).split(":\\s*", 2);
      if (field.length == 2 && field[0].equals("content-length")) {
        remaining = number(field[1], 10);
      }
      if (field.length == 2 && field[0].equalsIgnoreCase(Headers.WARNING)) {
        warning = Optional.of(header.split(":\\s*", 2)[1]);
      }
      moreChunks |= field[0].equals("transfer-encoding");
    }
    status = Integer.parseInt(start.substring("HTTP/1.1 ".length()));
    remaining = moreChunks || status == 204 ? 0 : remaining;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (byte[] next = bytes(1); next.length > 0; next = bytes(1)) {
      if (next[0] == '\n') {
        return line.toString().strip();
      }
      if (line.append((char) next[0]).length() > MAX_LINE_BYTES) {
        throw new IOException("the answer is not HTTP");
      }
    }
    throw truncated();
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private byte[] bytes(int count) throws IOException {
    CompletableFuture<Boolean> silence = new CompletableFuture<>();
    if (maxSilence.isPresent()) {
      silence
          .completeOnTimeout(true, maxSilence.get().toNanos(), TimeUnit.NANOSECONDS)
          .thenAccept(late -> {
            if (late) {
              timedOut.complete(true);
            }
          });
    }
    try {
      return in.readNBytes(count);
    } catch (IOException e) {
      throw translate(e);
    } finally {
      silence.complete(false);
    }
  }

  private static long number(String text, int radix) throws IOException {
    try {
      long number = Long.parseLong(text.strip(), radix);
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Reported below.
    }
    throw truncated();
  }

  private static IOException truncated() {
    return new IOException("the answer was cut off");
  }

  private IOException translate(IOException failure) {
    if (failure instanceof ClosedByInterruptException) {
      return new InterruptedIOException("interrupted while waiting for the answer");
    }
    return timedOut.getNow(false) ? new SocketTimeoutException("no answer in time") : failure;
  }

  private static void disconnect(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    timedOut.complete(false);
  }
}
