package dev.waggle.manager.core.membership.cluster;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Supplier;

/** Unlock keys in Docker's form: a prefix, then 32 bytes in base64 without padding. */
public final class UnlockKeys {
  private static final String PREFIX = "SWMKEY-1-";
  private static final int BYTES = 32;
  private static final int BASE = 36;

  private UnlockKeys() {}

  /**
   * @param ids random base-36 ids; the key is the low 256 of the 380 bits of three ids
   */
  public static String generate(Supplier<String> ids) {
    BigInteger number = new BigInteger(ids.get() + ids.get() + ids.get(), BASE);
    // The high bit keeps a small number's leading zeros.
    byte[] bytes = number.setBit(BYTES * Byte.SIZE).toByteArray();
    return text(Arrays.copyOfRange(bytes, bytes.length - BYTES, bytes.length));
  }

  public static String text(byte[] key) {
    return PREFIX + Base64.getEncoder().withoutPadding().encodeToString(key);
  }

  /**
   * Decodes a key without checking its length; empty if it is malformed. Strips whitespace, because
   * the Docker CLI sends the trailing newline.
   */
  public static Optional<byte[]> parse(String typed) {
    String text = typed.strip();
    if (!text.startsWith(PREFIX) || text.endsWith("=")) {
      return Optional.empty();
    }
    try {
      return Optional.of(Base64.getDecoder().decode(text.substring(PREFIX.length())));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
