package dev.waggle.manager.adapter.security;

import dev.waggle.model.meta.Sha256;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.node.CertificateChains;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;

/**
 * The certificate that a swarm trusts. Public data: every node holds it, and anybody may ask a
 * manager for it. The first certificate of the text is the one whose key signs.
 */
public final class RootCertificate {
  private final String pem;
  private final List<X509Certificate> certificates;

  private RootCertificate(String pem, List<X509Certificate> certificates) {
    this.pem = pem;
    this.certificates = certificates;
  }

  /**
   * @throws GeneralSecurityException if the text is not PEM certificates and nothing else
   */
  public static RootCertificate parse(String pem) throws GeneralSecurityException {
    return new RootCertificate(pem, Pem.certificates(pem));
  }

  /** The text as it was given; join tokens carry the digest of exactly these bytes. */
  public String pem() {
    return pem;
  }

  /** The issuing certificate. */
  public X509Certificate certificate() {
    return certificates.getFirst();
  }

  /** SHA-256 of the PEM text, 32 bytes. */
  public byte[] digest() {
    return Sha256.of(pem.getBytes(StandardCharsets.UTF_8));
  }

  /** The {@code TLSInfo} that the API shows on the cluster and on each node. */
  public TlsInfo tlsInfo() {
    return new TlsInfo(
        Optional.of(pem),
        Optional.of(base64(certificate().getSubjectX500Principal().getEncoded())),
        Optional.of(base64(certificate().getPublicKey().getEncoded())));
  }

  /** Whether a chain of at least one certificate leads to this root, whatever the date is. */
  public boolean isRootOf(List<X509Certificate> chain) {
    try {
      ChainCheck.requireTrusted(this, chain, earliestExpiry(chain));
      return true;
    } catch (CertificateException _) {
      return false;
    }
  }

  /** Checks the whole chain: an externally cross-signed root may expire before the leaf. */
  Instant earliestExpiry(List<X509Certificate> chain) {
    return withoutRoots(chain).stream()
        .map(one -> one.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  Set<TrustAnchor> anchors() {
    return certificates.stream()
        .map(certificate -> new TrustAnchor(certificate, null))
        .collect(Collectors.toUnmodifiableSet());
  }

  List<X509Certificate> withoutRoots(List<X509Certificate> chain) {
    return CertificateChains.trimAtRoot(certificates, chain);
  }

  /** The key identifier that issued certificates refer to. A supplied root may define its own. */
  byte[] keyId() throws GeneralSecurityException, IOException {
    byte[] own = certificate().getExtensionValue(Extension.subjectKeyIdentifier.getId());
    SubjectKeyIdentifier id =
        own == null
            ? new JcaX509ExtensionUtils().createSubjectKeyIdentifier(certificate().getPublicKey())
            : SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(own));
    return id.getKeyIdentifier();
  }

  X500Name name() {
    return X500Name.getInstance(certificate().getSubjectX500Principal().getEncoded());
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RootCertificate root && pem.equals(root.pem);
  }

  @Override
  public int hashCode() {
    return pem.hashCode();
  }

  @Override
  public String toString() {
    return "RootCertificate[" + certificate().getSubjectX500Principal().getName() + "]";
  }
}
