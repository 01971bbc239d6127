package dev.waggle.model.object;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A digest of the root that a node trusts and the cross-signed certificates that it presents. Nodes
 * at the same step of a root rotation have the same trust mark.
 */
public final class TrustMark {
  private TrustMark() {}

  /**
   * @param intermediates the intermediates of the node's chain, as PEM text; usually empty
   */
  public static String of(String rootPem, String intermediates) {
    byte[] both = (rootPem.strip() + intermediates.strip()).getBytes(StandardCharsets.UTF_8);
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(both));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
