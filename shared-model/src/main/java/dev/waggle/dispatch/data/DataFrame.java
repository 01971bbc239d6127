package dev.waggle.dispatch.data;

import java.nio.ByteBuffer;

/**
 * A call about data has one frame in each direction: a byte, the length of the JSON, and the JSON.
 * The byte is {@link #PURPOSE} before a {@link DataQuery}. Only a {@link #REPORT} answers with
 * JSON.
 */
public final class DataFrame {
  public static final byte PURPOSE = 3;

  public static final byte REPORT = 0;
  public static final byte NO_ENGINE = 1;
  public static final byte NO_DISK = 2;
  public static final byte TOO_LARGE = 3;

  public static final int HEADER_BYTES = 1 + Integer.BYTES;

  /** Of the JSON: some 30,000 volumes. */
  public static final int MAX_BYTES = 4 << 20;

  private DataFrame() {}

  public static byte[] of(byte first, byte[] json) {
    return ByteBuffer.allocate(HEADER_BYTES + json.length)
        .put(first)
        .putInt(json.length)
        .put(json)
        .array();
  }
}
