package dev.waggle.manager.adapter.gate.access;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** The identities in the certificates of a TLS connection. */
public final class TlsPeers {
  private TlsPeers() {}

  /** Returns this node's identity, from the certificate that it presented. */
  public static Optional<Caller.Node> self(SSLEngine engine) {
    return node(engine.getSession().getLocalCertificates());
  }

  /** The node on the other end of a TLS connection, by its certificate. */
  public static Optional<Caller.Node> peer(SSLEngine engine) {
    try {
      return node(engine.getSession().getPeerCertificates());
    } catch (SSLPeerUnverifiedException _) {
      return Optional.empty();
    }
  }

  /** Returns the node behind an incoming connection, whose certificate may have expired. */
  public static Optional<Caller> caller(SSLEngine engine, Certificates certificates) {
    return peer(engine)
        .map(node ->
            status(engine, certificates) == Certificates.CertificateStatus.VALID
                ? node
                : new Caller.Expired(
                    node.id(),
                    node.cluster(),
                    // The node's key may be replaced while the connection is open.
                    () ->
                        status(engine, certificates)
                            != Certificates.CertificateStatus.NOT_RENEWABLE));
  }

  private static Certificates.CertificateStatus status(
      SSLEngine engine, Certificates certificates) {
    try {
      return engine.getSession().getPeerCertificates()[0] instanceof X509Certificate leaf
          ? certificates.of(leaf)
          : Certificates.CertificateStatus.NOT_RENEWABLE;
    } catch (SSLPeerUnverifiedException _) {
      return Certificates.CertificateStatus.NOT_RENEWABLE;
    }
  }

  private static Optional<Caller.Node> node(Certificate @Nullable [] chain) {
    return chain != null && chain.length > 0 && chain[0] instanceof X509Certificate certificate
        ? Caller.Node.of(certificate.getSubjectX500Principal())
        : Optional.empty();
  }
}
