package dev.waggle.node;

import java.security.cert.X509Certificate;
import java.util.List;

/** How both parts of a node read the chain that a peer shows. */
public final class CertificateChains {
  private CertificateChains() {}

  /**
   * The part that is to be validated: the peer's own certificate, and all before the first with the
   * name and key of a root. In a root rotation a chain goes on, for those who trust an earlier one.
   */
  public static List<X509Certificate> below(
      List<X509Certificate> roots, List<X509Certificate> chain) {
    for (int i = 1; i < chain.size(); i++) {
      X509Certificate link = chain.get(i);
      if (roots.stream().anyMatch(root -> standsFor(link, root))) {
        return chain.subList(0, i);
      }
    }
    return chain;
  }

  private static boolean standsFor(X509Certificate link, X509Certificate root) {
    return link.getPublicKey().equals(root.getPublicKey())
        && link.getSubjectX500Principal().equals(root.getSubjectX500Principal());
  }
}
