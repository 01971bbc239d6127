package dev.waggle.model.object;

import dev.waggle.model.meta.Sha256;
import java.nio.charset.StandardCharsets;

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
    return Sha256.hex(both);
  }
}
