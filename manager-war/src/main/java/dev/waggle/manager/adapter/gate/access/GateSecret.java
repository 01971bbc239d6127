package dev.waggle.manager.adapter.gate.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * The secret that proves to the application server that a request came through the gate: 32 random
 * bytes that last as long as the process and are never stored.
 */
public final class GateSecret {
  private final byte[] hex;

  private GateSecret(byte[] hex) {
    this.hex = hex;
  }

  public static GateSecret random() {
    byte[] bytes = new byte[32];
    new SecureRandom().nextBytes(bytes);
    return new GateSecret(HexFormat.of().formatHex(bytes).getBytes(StandardCharsets.US_ASCII));
  }

  /** The value of the {@code X-Waggle-Gate} header. */
  public String headerValue() {
    return new String(hex, StandardCharsets.US_ASCII);
  }

  /** Compares the value with this secret in constant time. */
  public boolean matches(String value) {
    return MessageDigest.isEqual(hex, value.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return "GateSecret[***]";
  }
}
