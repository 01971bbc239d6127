package dev.waggle.node.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads one HTTP/1 message: its head, and then its body as a stream.
 *
 * <p>The stream ends only where the body does: at its Content-Length, or after its last chunk. A
 * connection that ends earlier throws {@link EOFException}. Only a response with neither, such as
 * an upgrade, ends with its connection.
 *
 * <p>The source may be non-blocking. Then use {@link #head} and {@link #read(byte[], int, int)},
 * which return nothing while the source has nothing.
 */
public final class HttpReader extends InputStream {
  /** Limits a head with all interim ones, and the lines between two chunks. Sites send the most. */
  static final int MAX_RESPONSE_HEAD_BYTES = 256 << 10;

  /** The same for a request. It is small, because a request is read before any login. */
  static final int MAX_REQUEST_HEAD_BYTES = 4 << 10;

  private static final Pattern STATUS_LINE = Pattern.compile("(?is)HTTP/1\\.\\d [1-9]\\d\\d( .*)?");
  private static final Pattern REQUEST_LINE = Pattern.compile("[A-Z]+ \\S+ HTTP/1\\.\\d");
  private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");
  private static final Pattern CHUNK_SIZE = Pattern.compile("\\p{XDigit}{1,15}");

  /** A connection's input. */
  @FunctionalInterface
  public interface Source {
    /** As {@link InputStream#read(byte[], int, int)}, but may return 0 instead of blocking. */
    int read(byte[] into, int offset, int length) throws IOException;
  }

  /** What the next bytes are. */
  private enum Part {
    HEAD,
    COUNTED_BODY,
    OPEN_BODY,
    CHUNK_SIZE,
    CHUNK,
    CHUNK_END,
    TRAILER,
    END
  }

  private final Source source;
  private final boolean isRequest;
  private final ByteBuffer buffer;
  private final StringBuilder line = new StringBuilder();
  private final List<String> headLines = new ArrayList<>();
  private Optional<HttpHead> head = Optional.empty();
  private Part part = Part.HEAD;
  private int lineBytes;

  /** The remaining bytes of the body, or of the current chunk. */
  private long remaining;

  private HttpReader(Source source, boolean isRequest, int bufferBytes) {
    this.source = source;
    this.isRequest = isRequest;
    this.buffer = ByteBuffer.allocate(bufferBytes).limit(0);
  }

  public static HttpReader ofRequest(Source source) {
    return new HttpReader(source, true, MAX_REQUEST_HEAD_BYTES);
  }

  /**
   * @param bufferBytes how much it reads at once, and so may read ahead
   */
  public static HttpReader ofResponse(Source source, int bufferBytes) {
    return new HttpReader(source, false, bufferBytes);
  }

  /** The head, once all of it has arrived. Interim responses are skipped. */
  public Optional<HttpHead> head() throws IOException {
    while (head.isEmpty() && (buffer.hasRemaining() || fill())) {
      Optional<String> next = nextLine();
      if (next.isPresent()) {
        onHeadLine(next.get());
      }
    }
    return head;
  }

  /** The head from a source that blocks. */
  public HttpHead awaitHead() throws IOException {
    return head().orElseThrow();
  }

  /** Returns what has arrived of the body, and asks the source only if that is nothing. */
  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (part == Part.HEAD && head().isPresent()) {
      beginBody(awaitHead());
    }
    int count = 0;
    while (part != Part.HEAD
        && part != Part.END
        && count < length
        && (buffer.hasRemaining() || (count == 0 && fill()))) {
      if (remaining > 0) {
        count += copy(into, offset + count, length - count);
      } else {
        Optional<String> next = nextLine();
        if (next.isPresent()) {
          onChunkLine(next.get());
        }
      }
    }
    return count == 0 && length > 0 && part == Part.END ? -1 : count;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  private void onHeadLine(String text) throws IOException {
    if (headLines.isEmpty()) {
      require((isRequest ? REQUEST_LINE : STATUS_LINE).matcher(text).matches());
    }
    if (text.isEmpty()) {
      HttpHead whole = new HttpHead(headLines.removeFirst(), headLines);
      headLines.clear();
      if (isRequest || whole.status() >= 200 || whole.status() == 101) {
        head = Optional.of(whole);
      }
    } else {
      headLines.add(text);
    }
  }

  private void beginBody(HttpHead whole) throws IOException {
    Optional<String> length = whole.header("Content-Length");
    lineBytes = 0;
    if (!isRequest && (whole.status() == 204 || whole.status() == 304)) {
      part = Part.END;
    } else if (whole.header("Transfer-Encoding").isPresent()) {
      part = Part.CHUNK_SIZE;
    } else if (length.isPresent() || isRequest) {
      remaining = number(length.orElse("0"), LENGTH, 10);
      part = remaining > 0 ? Part.COUNTED_BODY : Part.END;
    } else {
      remaining = Long.MAX_VALUE;
      part = Part.OPEN_BODY;
    }
  }

  private void onChunkLine(String text) throws IOException {
    if (part == Part.CHUNK_SIZE) {
      remaining = number(text.split(";", 2)[0].strip(), CHUNK_SIZE, 16);
      part = remaining > 0 ? Part.CHUNK : Part.TRAILER;
    } else if (part == Part.CHUNK_END) {
      require(text.isEmpty());
      part = Part.CHUNK_SIZE;
    } else if (text.isEmpty()) {
      part = Part.END;
    }
  }

  private int copy(byte[] into, int offset, int length) {
    int count = (int) Math.min(remaining, Math.min(length, buffer.remaining()));
    buffer.get(into, offset, count);
    remaining -= count;
    lineBytes = 0;
    if (remaining == 0) {
      part = part == Part.CHUNK ? Part.CHUNK_END : Part.END;
    }
    return count;
  }

  /** Consumes the buffer up to the end of a line. Returns empty if the line goes on. */
  private Optional<String> nextLine() throws IOException {
    int maxBytes = isRequest ? MAX_REQUEST_HEAD_BYTES : MAX_RESPONSE_HEAD_BYTES;
    while (buffer.hasRemaining()) {
      char next = (char) Byte.toUnsignedInt(buffer.get());
      if (++lineBytes > maxBytes) {
        throw failure("has more than " + maxBytes + " bytes of headers");
      }
      if (next == '\n') {
        String text = line.toString().strip();
        line.setLength(0);
        return Optional.of(text);
      }
      line.append(next == '\r' ? ' ' : next);
    }
    return Optional.empty();
  }

  /** Returns whether the source had more bytes. */
  private boolean fill() throws IOException {
    int count = source.read(buffer.array(), 0, buffer.capacity());
    buffer.position(0).limit(Math.max(0, count));
    if (count < 0 && part != Part.OPEN_BODY) {
      throw new EOFException(
          part == Part.HEAD && lineBytes == 0
              ? "the connection was closed"
              : subject() + " was cut off");
    }
    part = count < 0 ? Part.END : part;
    return count > 0;
  }

  private long number(String text, Pattern form, int radix) throws IOException {
    require(form.matcher(text).matches());
    return Long.parseLong(text, radix);
  }

  private void require(boolean isWellFormed) throws IOException {
    if (!isWellFormed) {
      throw failure("is not HTTP");
    }
  }

  private IOException failure(String fault) {
    return new IOException(subject() + " " + fault);
  }

  private String subject() {
    return isRequest ? "the request" : "the answer";
  }
}
