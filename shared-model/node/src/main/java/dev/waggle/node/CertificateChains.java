package dev.waggle.node;

import java.security.cert.X509Certificate;
import java.util.List;

/** Trims a peer's certificate chain for validation, for both manager and agent. */
public final class CertificateChains {
  private CertificateChains() {}

  /**
   * Returns the chain up to, but excluding, the first intermediate with the name and key of a
   * trusted root. During a root rotation the chain continues, for peers that trust an older root.
   */
  public static List<X509Certificate> trimAtRoot(
      List<X509Certificate> roots, List<X509Certificate> chain) {
    for (int i = 1; i < chain.size(); i++) {
      X509Certificate cert = chain.get(i);
      if (roots.stream().anyMatch(root -> matchesRoot(cert, root))) {
        return chain.subList(0, i);
      }
    }
    return chain;
  }

  private static boolean matchesRoot(X509Certificate cert, X509Certificate root) {
    return cert.getPublicKey().equals(root.getPublicKey())
        && cert.getSubjectX500Principal().equals(root.getSubjectX500Principal());
  }
}
