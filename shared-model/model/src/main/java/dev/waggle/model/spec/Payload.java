package dev.waggle.model.spec;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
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
