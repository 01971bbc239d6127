package dev.waggle.protocol.data;

import java.nio.ByteBuffer;

/**
 * The framing of a data query and its answer: a type byte, the length of the JSON, and the JSON. A
 * {@link DataQuery} has the type {@link #CALL_TYPE}. Only a {@link #REPORT} answer has JSON.
 */
public final class DataFrame {
  public static final byte CALL_TYPE = 3;

  public static final byte REPORT = 0;
  public static final byte NO_ENGINE = 1;
  public static final byte NO_DISK = 2;
  public static final byte TOO_LARGE = 3;

  public static final int HEADER_BYTES = 1 + Integer.BYTES;

  /** The limit on the JSON, enough for about 30,000 volumes. */
  public static final int MAX_BYTES = 4 << 20;

  private DataFrame() {}

  public static byte[] of(byte type, byte[] json) {
    return ByteBuffer.allocate(HEADER_BYTES + json.length)
        .put(type)
        .putInt(json.length)
        .put(json)
        .array();
  }
}
