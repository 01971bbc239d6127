package dev.waggle.node;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Reads the first line and the headers of an HTTP message. */
public final class HttpHead {
  private static final int MAX_BYTES = 4 << 10;

  private HttpHead() {}

  /** Reads no byte beyond the empty line. */
  public static String read(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0 || head.length() > MAX_BYTES) {
        throw new EOFException("no HTTP head");
      }
      head.append((char) next);
    }
    return head.toString();
  }
}
