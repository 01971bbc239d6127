package dev.waggle.manager.app.console;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.id.Ids;
import dev.waggle.model.meta.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The random values of links and sessions, and the hashes that are kept of them. Thread-safe. */
final class Secrets {
  private static final String CODE_LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  private static final String ID_LETTERS = "0123456789abcdefghijklmnopqrstuvwxyz";

  private final SecureRandom random = new SecureRandom();

  /** Returns a login code of 160 bits, in eight groups of four characters. */
  String code() {
    return Stream.generate(() -> text(CODE_LETTERS, 4)).limit(8).collect(Collectors.joining("-"));
  }

  /** Returns 256 random bits, for a session's cookie or its key. */
  String token() {
    byte[] bytes = new byte[32];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Returns an unpredictable name of 62 bits. */
  String name() {
    return text(ID_LETTERS, 12);
  }

  ConsoleSessionId id() {
    return new ConsoleSessionId(text(ID_LETTERS, Ids.LENGTH));
  }

  private String text(String letters, int length) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.append(letters.charAt(random.nextInt(letters.length())));
    }
    return text.toString();
  }

  /**
   * Returns an unsalted SHA-256, which suffices for random secrets. Hashes may be compared with
   * {@code equals}: the timing reveals nothing about the secret.
   */
  static String hash(String secret) {
    return Sha256.hex(secret.getBytes(StandardCharsets.UTF_8));
  }

  static String proof(String cookie, String key) {
    return hash(cookie + " " + key);
  }
}
