package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.node.WorkLimiter;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MultivaluedMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * The output stream of one response. A small one is sent whole, with a Content-Length. A large one
 * waits for a permit and is sent in chunks. Buffered bytes are lost without {@link #end}.
 */
final class AnswerStream extends OutputStream {
  /** The most bytes of a response that are buffered. */
  static final int PART_BYTES = 64 * 1024;

  private final MultivaluedMap<String, Object> headers;
  private final OutputStream out;
  private final WorkLimiter limiter;
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream(1024);
  private boolean large;

  AnswerStream(MultivaluedMap<String, Object> headers, OutputStream out, WorkLimiter limiter) {
    this.headers = headers;
    this.out = out;
    this.limiter = limiter;
  }

  @Override
  public void write(int b) throws IOException {
    makeRoom(1);
    buffer.write(b);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    makeRoom(length);
    if (length > PART_BYTES) {
      out.write(bytes, offset, length);
    } else {
      buffer.write(bytes, offset, length);
    }
  }

  private void makeRoom(int length) throws IOException {
    if (buffer.size() + length <= PART_BYTES) {
      return;
    }
    if (!large) {
      if (!limiter.tryAcquire()) {
        throw RejectedException.unavailable(
            "too many large responses in progress: try again in a moment");
      }
      large = true;
    }
    sendPart();
  }

  private void sendPart() throws IOException {
    buffer.writeTo(out);
    buffer.reset();
  }

  /** Sends the buffered rest of the response. */
  void end() throws IOException {
    if (!large) {
      headers.putSingle(HttpHeaders.CONTENT_LENGTH, Integer.toString(buffer.size()));
    }
    sendPart();
  }

  /** Releases the permit. The server's stream stays open. */
  @Override
  public void close() {
    if (large) {
      large = false;
      limiter.release();
    }
  }
}
