package dev.waggle.agent.adapter.managerlink;

import java.io.InputStream;

/**
 * Streams the data of server-sent events, so a large event is never fully in memory. The stream
 * reports EOF at the end of each event, and {@link #next} moves on to the next one.
 */
final class EventData extends InputStream {
  private static final String DATA = "data";

  private final BodyQueue lines;
  private boolean inData;

  EventData(BodyQueue lines) {
    this.lines = lines;
  }

  /** Goes to the next event that has data; false if the response ends before one. */
  boolean next() {
    while (inData) {
      read();
    }
    int first = lines.read();
    while (first >= 0 && !startDataLine(first)) {
      first = lines.read();
    }
    return inData;
  }

  /** Whether the line is a data line. Other lines, such as keep-alive comments, are skipped. */
  private boolean startDataLine(int first) {
    StringBuilder field = new StringBuilder();
    int c = first;
    while (c >= 0 && c != '\n' && c != ':') {
      field.append((char) c);
      c = lines.read();
    }
    inData = c == ':' && DATA.contentEquals(field);
    while (!inData && c >= 0 && c != '\n') {
      c = lines.read();
    }
    return inData;
  }

  /** Keeps the newlines between an event's data lines. */
  @Override
  public int read() {
    if (!inData) {
      return -1;
    }
    int c = lines.read();
    if (c == '\n') {
      inData = false;
      int first = lines.read();
      while (first >= 0 && first != '\n' && !startDataLine(first)) {
        first = lines.read();
      }
    }
    inData &= c >= 0;
    return inData ? c : -1;
  }

  @Override
  public int read(byte[] to, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    int first = read();
    if (first < 0) {
      return -1;
    }
    to[offset] = (byte) first;
    return 1 + lines.readInLine(to, offset + 1, length - 1);
  }
}
