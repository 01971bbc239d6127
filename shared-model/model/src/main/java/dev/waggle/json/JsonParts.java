package dev.waggle.json;

import dev.waggle.model.spec.Payload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * JSON that is written at once and read back in chunks. A large payload is base64-encoded only as
 * its chunks are read, so it takes no extra memory until then.
 */
public final class JsonParts extends OutputStream implements Iterator<byte[]> {
  /** Smaller payloads are encoded immediately. */
  static final int LARGE = 16 * 1024;

  /** Payload bytes per chunk. A multiple of three, so that only the last chunk is padded. */
  private static final int PART = 48 * 1024;

  private final Deque<Object> parts = new ArrayDeque<>();
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();
  private InputStream payload = InputStream.nullInputStream();
  private byte[] next = new byte[0];

  @Override
  public void write(int b) {
    text.write(b);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    text.write(bytes, offset, length);
  }

  /** Inserts the payload at the current position, to be encoded when it is read. */
  void writeLater(Payload large) {
    endText();
    parts.add(large);
  }

  private void endText() {
    if (text.size() > 0) {
      parts.add(text.toByteArray());
      text.reset();
    }
  }

  @Override
  public boolean hasNext() {
    if (next.length == 0) {
      next = nextChunk();
    }
    return next.length > 0;
  }

  @Override
  public byte[] next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    byte[] part = next;
    next = new byte[0];
    return part;
  }

  private byte[] nextChunk() {
    byte[] bytes = read();
    if (bytes.length > 0) {
      return Base64.getEncoder().encode(bytes);
    }
    if (parts.isEmpty()) {
      endText();
    }
    Object part = parts.poll();
    if (part instanceof Payload large) {
      payload = large.stream();
      return nextChunk();
    }
    return part == null ? new byte[0] : (byte[]) part;
  }

  private byte[] read() {
    try {
      return payload.readNBytes(PART);
    } catch (IOException e) {
      throw new AssertionError("of an array", e);
    }
  }
}
