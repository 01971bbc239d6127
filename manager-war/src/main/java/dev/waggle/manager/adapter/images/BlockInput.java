package dev.waggle.manager.adapter.images;

import java.io.IOException;
import java.io.InputStream;

/** A stream whose reads and skips all pass through one method. */
public abstract class BlockInput extends InputStream {
  /** Reads 1 to {@code length} bytes, or returns -1 at the end. */
  protected abstract int readBlock(byte[] bytes, int offset, int length) throws IOException;

  @Override
  public final int read(byte[] bytes, int offset, int length) throws IOException {
    return length == 0 ? 0 : readBlock(bytes, offset, length);
  }

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return readBlock(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }
}
