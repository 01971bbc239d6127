package dev.waggle.agent.adapter.engine.docker;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.node.http.HttpHead;
import dev.waggle.node.http.HttpReader;
import dev.waggle.protocol.logs.LogSelection;
import java.io.EOFException;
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
  private static final int INITIAL_BYTES = 2 << 10;
  private static final String CUT = "the engine closed the log stream early";

  /** An engine cuts lines at 16 KB, unless its log driver says otherwise. */
  private static final int MAX_BYTES = 1 << 20;

  private static final int HEADER_BYTES = 8;
  private static final int STDERR = 2;
  private static final int ENGINE_ERROR = 3;

  private final ReadableByteChannel engine;
  private final HttpReader response;
  private final boolean terminal;
  private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BYTES);
  private int status;

  /** Whether lines have the details field. False for Podman, which ignores {@code details=1}. */
  private boolean hasDetails = true;

  ContainerOutput(ReadableByteChannel engine, boolean terminal) {
    this.engine = engine;
    this.response =
        HttpReader.ofResponse(
            (into, offset, length) -> engine.read(ByteBuffer.wrap(into, offset, length)),
            INITIAL_BYTES);
    this.terminal = terminal;
  }

  static ContainerOutput open(
      URI engine, String container, boolean terminal, LogSelection selection) throws IOException {
    Instant since = Instant.EPOCH.plusNanos(selection.sinceNanos());
    String path =
        String.format(
            Locale.ROOT,
            "/containers/%s/logs?timestamps=1&details=1&stdout=%b&stderr=%b&follow=%b&tail=%s"
                + "&since=%d.%09d",
            container,
            selection.stdout(),
            selection.stderr(),
            selection.follow(),
            selection.tail() < 0 ? "all" : Long.toString(selection.tail()),
            since.getEpochSecond(),
            since.getNano());
    byte[] request = HttpHead.request("GET", path, "localhost").with("Connection: close").bytes();
    SocketChannel channel = EngineClients.connect(engine);
    try {
      channel.write(ByteBuffer.wrap(request));
      channel.configureBlocking(false);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    return new ContainerOutput(channel, terminal);
  }

  @Override
  public ReadResult read(Sink sink) throws IOException {
    int read = receive();
    if (read == 0) {
      if (buffer.position() == 0 && buffer.capacity() > INITIAL_BYTES) {
        buffer = ByteBuffer.allocate(INITIAL_BYTES);
      }
      return ReadResult.IDLE;
    }
    boolean ended = read < 0;
    String text = new String(buffer.array(), 0, buffer.position(), StandardCharsets.ISO_8859_1);
    buffer.flip();
    if (ended && (status == 404 || status == 409)) {
      return ReadResult.ENDED; // the container is being removed
    }
    if (ended && status != 200) {
      String message = text.strip().replaceFirst("^\\{\"message\":\"(.*)\"}$", "$1");
      throw new IOException(message.isEmpty() ? "the engine answered " + status : message);
    }
    boolean more = status == 200;
    while (more && buffer.hasRemaining()) {
      more = terminal ? parseTty(text, ended, sink) : parseFrame(text, sink);
    }
    if (ended && buffer.hasRemaining()) {
      throw new IOException(CUT);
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

  /** Appends to the buffer. Returns -1 only if the engine has said that the log is complete. */
  private int receive() throws IOException {
    try {
      if (status == 0 && response.head().isPresent()) {
        status = response.awaitHead().status();
        hasDetails = response.awaitHead().header("Libpod-Api-Version").isEmpty();
      }
      int read =
          status == 0 ? 0 : response.read(buffer.array(), buffer.position(), buffer.remaining());
      buffer.position(buffer.position() + Math.max(0, read));
      return read;
    } catch (EOFException e) {
      throw new IOException(CUT, e);
    }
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
