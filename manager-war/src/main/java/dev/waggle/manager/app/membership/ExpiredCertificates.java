package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The node certificates that this manager's state lists. A node may renew with a listed certificate
 * even after it has expired. The state counts from the first applied entry on: managers that were
 * all down until their certificates expired must elect a leader with those certificates before any
 * can be renewed. Thread-safe.
 */
final class ExpiredCertificates {
  private volatile ClusterState told = ClusterState.empty();

  /** The newest state; an empty one on a worker. */
  void told(ClusterState state) {
    told = state;
  }

  /**
   * What a certificate is worth to this manager. Where its own is not valid either, its clock may
   * be wrong: as long as that lasts the state decides alone, for a leader that refused all nodes
   * would take them for dead.
   *
   * @param ownIsValid whether this manager's own certificate is, by the same clock
   */
  Certificates.Worth worth(X509Certificate shown, Instant now, BooleanSupplier ownIsValid) {
    if (NodeCertificate.isValidAt(shown, now)) {
      return Certificates.Worth.VALID;
    }
    Certificates.Worth worth = worth(shown);
    return worth == Certificates.Worth.ENDED && !ownIsValid.getAsBoolean()
        ? Certificates.Worth.VALID
        : worth;
  }

  /** What an expired certificate is worth: a renewal, if it was one of its node's last. */
  Certificates.Worth worth(X509Certificate ended) {
    try {
      return node(Identity.of(ended), ended.getPublicKey()).isPresent()
          ? Certificates.Worth.ENDED
          : Certificates.Worth.FORGOTTEN;
    } catch (CertificateException e) {
      return Certificates.Worth.FORGOTTEN;
    }
  }

  /**
   * Whether this key was one of the last two that were issued to that node, and the node is a
   * manager now.
   */
  boolean areOfManager(Identity peer, PublicKey key) {
    return node(peer, key).filter(node -> node.role() == Role.MANAGER).isPresent();
  }

  private Optional<Node> node(Identity peer, PublicKey key) {
    return told.nodes()
        .get(peer.nodeId())
        .filter(
            node ->
                node.bookkeeping()
                    .certificatePem()
                    .filter(pem -> IssuedCertificates.include(pem, key))
                    .isPresent());
  }
}
