package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.RootCertificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Checks the certificates that other nodes present at the cluster port. */
record PeerCertificates(NodeRuntime runtime) implements Certificates {
  @Override
  public CertificateStatus of(X509Certificate peerCert) {
    Instant currentRoot = runtime.clock().instant();
    return !NodeCertificate.isValidAt(peerCert, currentRoot) && runtime.externalCa().isUnavailable()
        ? runtime.certificates().classifyWithoutCa(peerCert, currentRoot)
        : runtime
            .certificates()
            .classify(peerCert, currentRoot, () -> runtime.certificate().isValidAt(currentRoot));
  }

  @Override
  public Listing listing(X509Certificate peerCert) {
    // Always accept this node's own certificate: a log that lost its last entry may lack it.
    return runtime.isOwnCertificate(peerCert)
        ? Listing.LISTED
        : runtime.certificates().listing(peerCert);
  }

  @Override
  public Runnable onRemoval(Runnable listener) {
    return runtime.certificates().onRemoval(listener);
  }

  @Override
  public BooleanSupplier stillTrusted(List<X509Certificate> chain) {
    return new BooleanSupplier() {
      /** Initially empty, because a resumed TLS session skips the check of the root. */
      private Optional<RootCertificate> checkedRoot = Optional.empty();

      private boolean trusted;

      @Override
      public boolean getAsBoolean() {
        Optional<RootCertificate> currentRoot =
            runtime.activeCertificate().map(NodeCertificate::root);
        if (!currentRoot.equals(checkedRoot)) {
          checkedRoot = currentRoot;
          trusted = currentRoot.filter(root -> root.isRootOf(chain)).isPresent();
        }
        return trusted;
      }
    };
  }
}
