package dev.waggle.json;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Checksummed JSON, for files in which corruption must be detected. The last member, {@code Sum},
 * is a checksum of everything before it. The first member is {@code Format}, the version of the
 * file format. Format 1 had no checksum.
 */
public final class ChecksummedJson {
  private static final String SUM = ",\"Sum\":\"";
  private static final int DIGITS = 8;
  private static final String END = "\"}";
  private static final byte[] FORMAT_1_PREFIX = "{\"Format\":1,".getBytes(StandardCharsets.UTF_8);

  private ChecksummedJson() {}

  /** JSON text in UTF-8 of a record that has a format of 2 or later as its first component. */
  public static byte[] toBytes(Object value) {
    byte[] json = EngineJson.log().toJsonBytes(value);
    if (startsWith(json, FORMAT_1_PREFIX)) {
      throw new IllegalArgumentException("format 1 has no checksum: " + value.getClass());
    }
    String sum = SUM + sumOf(json, json.length - 1) + END;
    byte[] checksummed = Arrays.copyOf(json, json.length - 1 + sum.length());
    System.arraycopy(
        sum.getBytes(StandardCharsets.UTF_8), 0, checksummed, json.length - 1, sum.length());
    return checksummed;
  }

  /**
   * Decodes checksummed JSON, ignoring trailing whitespace.
   *
   * @throws MalformedJsonException if the content is malformed or fails the checksum
   */
  public static <T> T fromBytes(byte[] bytes, Class<T> type) {
    int end = bytes.length;
    while (end > 0 && (bytes[end - 1] == ' ' || bytes[end - 1] == '\n')) {
      end--;
    }
    byte[] json = Arrays.copyOf(bytes, end);
    int checksummed = json.length - SUM.length() - DIGITS - END.length();
    if (checksummed > 0
        && new String(json, checksummed, SUM.length(), StandardCharsets.UTF_8).equals(SUM)) {
      String sum = SUM + sumOf(json, checksummed) + END;
      if (!new String(json, checksummed, json.length - checksummed, StandardCharsets.UTF_8)
          .equals(sum)) {
        throw new MalformedJsonException("its checksum does not match its content");
      }
    } else if (!startsWith(json, FORMAT_1_PREFIX)) {
      throw new MalformedJsonException("it has no checksum");
    }
    return EngineJson.log().fromJson(json, type);
  }

  private static boolean startsWith(byte[] bytes, byte[] start) {
    return bytes.length >= start.length
        && Arrays.equals(bytes, 0, start.length, start, 0, start.length);
  }

  private static String sumOf(byte[] bytes, int length) {
    CRC32C sum = new CRC32C();
    sum.update(bytes, 0, length);
    return "%08x".formatted(sum.getValue());
  }
}
