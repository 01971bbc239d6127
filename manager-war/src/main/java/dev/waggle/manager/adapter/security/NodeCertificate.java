package dev.waggle.manager.adapter.security;

import dev.waggle.manager.core.membership.lifecycle.Validity;
import dev.waggle.protocol.NodeCredentials;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** A node's key, its certificate and the root that both sides trust. Immutable; holds a secret. */
public final class NodeCertificate {
  private static final Duration CFSSL_BACK_DATED = Duration.ofMinutes(5);

  private final PrivateKey key;
  private final List<X509Certificate> chain;
  private final RootCertificate root;
  private final Identity identity;

  private NodeCertificate(
      PrivateKey key, List<X509Certificate> chain, RootCertificate root, Identity identity) {
    this.key = key;
    this.chain = chain;
    this.root = root;
    this.identity = identity;
  }

  /**
   * Parses a node's key, certificate chain and root.
   *
   * @throws GeneralSecurityException if the certificate is not the key's, names no node, or does
   *     not lead to the root; its dates are not checked, because an expired node must still start
   *     to be renewed
   */
  public static NodeCertificate of(String keyPem, String chainPem, String rootPem)
      throws GeneralSecurityException {
    PrivateKey key = Pem.privateKey(keyPem);
    List<X509Certificate> chain = Pem.certificates(chainPem);
    RootCertificate root = RootCertificate.parse(rootPem);
    if (!Keys.isPair(key, chain.getFirst().getPublicKey())) {
      throw new GeneralSecurityException("the node's certificate does not match its key");
    }
    ChainCheck.requireTrusted(root, chain, root.earliestExpiry(chain));
    return new NodeCertificate(key, chain, root, Identity.of(chain.getFirst()));
  }

  /**
   * Parses a node's stored credentials.
   *
   * @throws IllegalStateException with a one-line message if they are unusable
   */
  public static NodeCertificate of(NodeCredentials stored) {
    try {
      return of(stored.key(), stored.certificate(), stored.root());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the node's certificate is unusable: " + e.getMessage(), e);
    }
  }

  public Identity identity() {
    return identity;
  }

  public RootCertificate root() {
    return root;
  }

  public Instant validFrom() {
    return chain.getFirst().getNotBefore().toInstant();
  }

  public Instant validUntil() {
    return chain.getFirst().getNotAfter().toInstant();
  }

  public boolean isValidAt(Instant now) {
    return isValidAt(chain.getFirst(), now);
  }

  public static boolean isValidAt(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  /**
   * @param trust a digest of the roots that the node trusts, which tracks a CA rotation
   */
  public Validity validity(String trust) {
    // Derive the issue time from the backdated start. The built-in CA issues for at least an hour,
    // so a shorter result means an external CA, which backdates less.
    Instant issued = validFrom().plus(CertificateAuthority.BACK_DATED);
    if (Duration.between(issued, validUntil()).toHours() < 1) {
      Instant byCfssl = validFrom().plus(CFSSL_BACK_DATED);
      issued = byCfssl.isBefore(validUntil()) ? byCfssl : validFrom();
    }
    return new Validity(validFrom(), issued, validUntil(), trust);
  }

  /** The certificate itself as PEM text. */
  String pem() {
    return Pem.certificate(chain.getFirst());
  }

  /** Returns a copy with another leaf certificate of the same key, subject and issuer. */
  NodeCertificate withLeaf(X509Certificate leaf) {
    return new NodeCertificate(
        key, Stream.concat(Stream.of(leaf), chain.stream().skip(1)).toList(), root, identity);
  }

  PrivateKey key() {
    return key;
  }

  List<X509Certificate> chain() {
    return chain;
  }

  @Override
  public String toString() {
    return "NodeCertificate[" + identity + ", until " + validUntil() + ", key ***]";
  }

  /** Whether {@code other} is the leaf certificate of this chain. */
  public boolean isSameAs(X509Certificate other) {
    return chain().getFirst().equals(other);
  }
}
