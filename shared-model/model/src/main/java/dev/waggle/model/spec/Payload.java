package dev.waggle.model.spec;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The bytes of a secret or config; base64 in JSON. {@code toString} never shows them. */
public final class Payload {
  private final byte[] bytes;

  private Payload(byte[] bytes) {
    this.bytes = bytes;
  }

  public static Payload of(byte[] bytes) {
    return new Payload(bytes.clone());
  }

  /** Wraps the array without copying. The caller must not change it afterwards. */
  public static Payload owning(byte[] bytes) {
    return new Payload(bytes);
  }

  public byte[] bytes() {
    return bytes.clone();
  }

  /** Streams the bytes without copying the array. */
  public InputStream stream() {
    return new ByteArrayInputStream(bytes);
  }

  /** UTF-8, unless a byte order mark says UTF-16, which Windows PowerShell writes. */
  public Charset charset() {
    return bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= 0xFE ? UTF_16 : UTF_8;
  }

  public int size() {
    return bytes.length;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Payload p && Arrays.equals(bytes, p.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "*** (" + bytes.length + " bytes)";
  }
}
