package dev.waggle.agent.adapter.engine.docker;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/**
 * A container's logs as the engine streams them. Not through docker-java, which needs a thread for
 * each stream.
 */
final class ContainerOutput implements TaskOutput {
  private static final int INITIAL_BYTES = 4 << 10;

  /** An engine cuts lines at 16 KB, unless its log driver says otherwise. */
  private static final int MAX_BYTES = 1 << 20;

  private static final int HEADER_BYTES = 8;
  private static final int STDERR = 2;
  private static final int ENGINE_ERROR = 3;

  private final ReadableByteChannel engine;
  private final boolean terminal;
  private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BYTES);
  private boolean inBody;

  /** Whether lines have the details field. False for Podman, which ignores {@code details=1}. */
  private boolean hasDetails = true;

  ContainerOutput(ReadableByteChannel engine, boolean terminal) {
    this.engine = engine;
    this.terminal = terminal;
  }

  static ContainerOutput open(
      URI engine, String container, boolean terminal, LogSelection selection) throws IOException {
    Instant since = Instant.EPOCH.plusNanos(selection.sinceNanos());
    // HTTP/1.0, so that the response is not chunked.
    String request =
        String.format(
            Locale.ROOT,
            "GET /containers/%s/logs?timestamps=1&details=1&stdout=%b&stderr=%b&follow=%b&tail=%s"
                + "&since=%d.%09d HTTP/1.0\r\nHost: localhost\r\n\r\n",
            container,
            selection.stdout(),
            selection.stderr(),
            selection.follow(),
            selection.tail() < 0 ? "all" : Long.toString(selection.tail()),
            since.getEpochSecond(),
            since.getNano());
    SocketChannel channel = EngineClients.connect(engine);
    try {
      channel.write(StandardCharsets.US_ASCII.encode(request));
      channel.configureBlocking(false);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    return new ContainerOutput(channel, terminal);
  }

  @Override
  public ReadResult read(Sink sink) throws IOException {
    int read = engine.read(buffer);
    if (read == 0) {
      if (buffer.position() == 0 && buffer.capacity() > INITIAL_BYTES) {
        buffer = ByteBuffer.allocate(INITIAL_BYTES);
      }
      return ReadResult.IDLE;
    }
    boolean ended = read < 0;
    String text = new String(buffer.array(), 0, buffer.position(), StandardCharsets.ISO_8859_1);
    buffer.flip();
    boolean more = inBody || parseHead(text, ended);
    while (more && buffer.hasRemaining()) {
      more = terminal ? parseTty(text, ended, sink) : parseFrame(text, sink);
    }
    if (ended && buffer.hasRemaining()) {
      throw new IOException("the engine closed the log stream early");
    }
    if (buffer.remaining() == MAX_BYTES) {
      throw new IOException("the engine sent a log message larger than 1 MB");
    }
    buffer =
        buffer.remaining() == buffer.capacity()
            ? ByteBuffer.allocate(2 * buffer.capacity()).put(buffer)
            : buffer.compact();
    return ended ? ReadResult.ENDED : ReadResult.DATA;
  }

  private boolean parseHead(String text, boolean ended) throws IOException {
    String[] parts = text.split("\r\n\r\n", 2);
    String status = parts.length == 2 ? parts[0].replaceFirst("(?s)\\S+ (\\d+).*", "$1") : "";
    inBody = status.equals("200");
    if (inBody) {
      hasDetails = !parts[0].toLowerCase(Locale.ROOT).contains("\r\nlibpod-api-version:");
      buffer.position(text.length() - parts[1].length());
    } else if (ended && (status.equals("404") || status.equals("409"))) {
      buffer.position(buffer.limit()); // the container is being removed
    } else if (ended) {
      throw new IOException(
          status.isEmpty()
              ? "the engine closed the log stream early"
              : parts[1].strip().replaceFirst("^\\{\"message\":\"(.*)\"}$", "$1"));
    }
    return inBody;
  }

  private boolean parseFrame(String text, Sink sink) throws IOException {
    int at = buffer.position();
    if (buffer.remaining() < HEADER_BYTES
        || buffer.remaining() - HEADER_BYTES < Integer.toUnsignedLong(buffer.getInt(at + 4))) {
      return false;
    }
    int end = at + HEADER_BYTES + buffer.getInt(at + 4);
    if (buffer.get(at) == ENGINE_ERROR) {
      throw new IOException(text.substring(at + HEADER_BYTES, end).strip());
    }
    emit(text, at + HEADER_BYTES, end, buffer.get(at) == STDERR, sink);
    return true;
  }

  /** Parses TTY output, which has no frames. The parts of a long line share one timestamp. */
  private boolean parseTty(String text, boolean ended, Sink sink) throws IOException {
    int at = buffer.position();
    int newline = text.indexOf('\n', at);
    String line = text.substring(at, newline < 0 ? text.length() : newline + 1);
    int space = line.indexOf(' ');
    int nextPart = space < 0 ? -1 : line.indexOf(line.substring(0, space + 1), space + 1);
    if (nextPart < 0 && newline < 0 && !ended) {
      return false;
    }
    emit(text, at, at + (nextPart < 0 ? line.length() : nextPart), false, sink);
    return true;
  }

  private void emit(String text, int from, int to, boolean stderr, Sink sink) throws IOException {
    int time = text.indexOf(' ', from);
    int details = hasDetails ? text.indexOf(' ', time + 1) : time;
    if (time < 0 || details < 0 || details >= to) {
      throw new IOException("the engine sent a log line without timestamp and details");
    }
    long nanos;
    try {
      nanos = Duration.between(Instant.EPOCH, Instant.parse(text.substring(from, time))).toNanos();
    } catch (DateTimeParseException | ArithmeticException e) {
      throw new IOException("the engine says: " + text.substring(from, to).strip(), e);
    }
    sink.write(
        stderr,
        nanos,
        hasDetails ? text.substring(time + 1, details) : "",
        buffer.slice(details + 1, to - details - 1));
    buffer.position(to);
  }

  @Override
  public void close() throws IOException {
    engine.close();
  }
}
