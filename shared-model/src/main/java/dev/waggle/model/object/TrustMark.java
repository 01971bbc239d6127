package dev.waggle.model.object;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A digest of a node's credentials without what is its own: the root that it trusts, and the
 * cross-signed certificates that it shows. Nodes at the same step of a root rotation have the same.
 */
public final class TrustMark {
  private TrustMark() {}

  /**
   * @param links PEM text of what follows the node's certificate in its chain; mostly empty
   */
  public static String of(String rootPem, String links) {
    byte[] both = (rootPem.strip() + links.strip()).getBytes(StandardCharsets.UTF_8);
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(both));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
