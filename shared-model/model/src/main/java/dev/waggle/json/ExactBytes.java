package dev.waggle.json;

import java.io.OutputStream;

/** An output stream over a preallocated array of exactly the needed size. */
final class ExactBytes extends OutputStream {
  private final byte[] bytes;
  private int at;

  ExactBytes(byte[] bytes, int from) {
    this.bytes = bytes;
    this.at = from;
  }

  @Override
  public void write(int b) {
    bytes[at++] = (byte) b;
  }

  @Override
  public void write(byte[] b, int offset, int length) {
    System.arraycopy(b, offset, bytes, at, length);
    at += length;
  }
}
