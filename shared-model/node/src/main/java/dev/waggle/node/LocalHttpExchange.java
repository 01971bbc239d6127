package dev.waggle.node;

import dev.waggle.node.http.HttpReader;
import dev.waggle.protocol.Headers;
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
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One connection of {@link LocalHttp}. It streams the response, within its timeouts. */
public final class LocalHttpExchange implements AutoCloseable {
  private static final int PART_BYTES = 32 << 10;
  private static final int MAX_BYTES = 16 << 20;

  private final InputStream connection;
  private final HttpReader response = HttpReader.ofResponse(this::receive, PART_BYTES);
  private final CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
  private Optional<Duration> maxSilence = Optional.empty();

  /**
   * Reads a response from any connection.
   *
   * @param atEnd called once: true on timeout, when it must end the connection; else false on close
   */
  @SuppressWarnings("FutureReturnValueIgnored")
  public LocalHttpExchange(InputStream connection, Duration limit, Consumer<Boolean> atEnd) {
    this.connection = connection;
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
    return response.awaitHead().status();
  }

  /** Waits for the head, and returns its {@link Headers#WARNING}. */
  public Optional<String> warning() throws IOException {
    return response.awaitHead().header(Headers.WARNING);
  }

  /**
   * The next part of the body; empty at its end.
   *
   * @throws IOException if the body is cut off, or on timeout
   */
  public byte[] read() throws IOException {
    byte[] part = new byte[PART_BYTES];
    int count = response.read(part);
    return count == PART_BYTES ? part : Arrays.copyOf(part, Math.max(0, count));
  }

  /** The body as it arrives, or the raw connection after an upgrade. Throws as {@link #read}. */
  public InputStream body() {
    return response;
  }

  /** The whole response, with a body of at most 16 MiB. */
  public HttpAnswer answer() throws IOException {
    return answer(MAX_BYTES);
  }

  public HttpAnswer answer(int maxBytes) throws IOException {
    byte[] body = response.readNBytes(maxBytes);
    if (response.read() >= 0) {
      throw new IOException("the answer is larger than " + maxBytes + " bytes");
    }
    return new HttpAnswer(status(), body);
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private int receive(byte[] into, int offset, int length) throws IOException {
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
      int count = connection.read(into, offset, length);
      if (count < 0 && timedOut.getNow(false)) {
        throw new SocketTimeoutException(); // a pipe just ends when the timeout kills its process
      }
      return count;
    } catch (IOException e) {
      throw translate(e);
    } finally {
      silence.complete(false);
    }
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
