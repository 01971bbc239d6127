package dev.waggle.manager.adapter.security;

import java.security.GeneralSecurityException;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;

/** The check that a certificate chain leads to the swarm's root. */
final class ChainCheck {
  /** The longest chain: node, two cross-signed roots if rotations overlap, and root. */
  private static final int MAX_CHAIN_LENGTH = 4;

  private ChainCheck() {}

  /**
   * @throws CertificateException if the chain does not lead to the root, or is not valid at {@code
   *     when}
   */
  static void requireTrusted(RootCertificate root, List<X509Certificate> chain, Instant when)
      throws CertificateException {
    if (chain.isEmpty() || chain.size() > MAX_CHAIN_LENGTH) {
      throw new CertificateException(
          "invalid certificate chain of " + chain.size() + " certificates");
    }
    try {
      PKIXParameters parameters = new PKIXParameters(root.anchors());
      parameters.setRevocationEnabled(false);
      parameters.setDate(Date.from(when));
      CertPath path =
          CertificateFactory.getInstance("X.509").generateCertPath(root.withoutRoots(chain));
      CertPathValidator.getInstance("PKIX").validate(path, parameters);
    } catch (GeneralSecurityException e) {
      throw new CertificateException(
          "this swarm does not trust the certificate: " + e.getMessage(), e);
    }
  }
}
