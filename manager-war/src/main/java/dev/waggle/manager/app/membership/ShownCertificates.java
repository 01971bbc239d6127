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
record ShownCertificates(NodeRuntime runtime) implements Certificates {
  @Override
  public CertificateStatus of(X509Certificate shown) {
    Instant now = runtime.clock().instant();
    return !NodeCertificate.isValidAt(shown, now) && runtime.externalCa().isUnavailable()
        ? runtime.listed().classifyWithoutCa(shown, now)
        : runtime.listed().classify(shown, now, () -> runtime.certificate().isValidAt(now));
  }

  @Override
  public Listing listing(X509Certificate shown) {
    // Always accept this node's own certificate: a log that lost its last entry may lack it.
    return runtime.isOwn(shown) ? Listing.LISTED : runtime.listed().listing(shown);
  }

  @Override
  public Runnable onRemoval(Runnable listener) {
    return runtime.listed().onRemoval(listener);
  }

  @Override
  public BooleanSupplier stillTrusted(List<X509Certificate> chain) {
    return new BooleanSupplier() {
      /** Initially empty, because a resumed TLS session skips the check of the root. */
      private Optional<RootCertificate> checked = Optional.empty();

      private boolean trusted;

      @Override
      public boolean getAsBoolean() {
        Optional<RootCertificate> now = runtime.shown().map(NodeCertificate::root);
        if (!now.equals(checked)) {
          checked = now;
          trusted = now.filter(root -> root.isRootOf(chain)).isPresent();
        }
        return trusted;
      }
    };
  }
}
