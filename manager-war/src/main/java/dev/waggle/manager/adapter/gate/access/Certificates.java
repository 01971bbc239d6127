package dev.waggle.manager.adapter.gate.access;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The validity of a certificate that the handshake has accepted: an expired one still identifies
 * its node. Thread-safe; no call blocks.
 */
@FunctionalInterface
public interface Certificates {
  /** The validity of a certificate. */
  enum CertificateStatus {
    /** Valid: the node has all rights of its role. */
    VALID,
    /** Expired, but the node may renew it. */
    RENEWABLE,
    /** Expired and not renewable. The node may only ask for the swarm's epoch. */
    NOT_RENEWABLE
  }

  /** Whether the state lists a certificate's node and key, regardless of its dates. */
  enum Listing {
    LISTED,
    /** The node is listed with another key: this one is replaced, unknown or brand new. */
    OTHER_KEY,
    /** The node was removed, or has joined a moment ago. */
    NO_NODE
  }

  CertificateStatus of(X509Certificate shown);

  /** Looks the certificate up, on each request. Without a state, all count as listed. */
  default Listing listing(X509Certificate shown) {
    return Listing.LISTED;
  }

  /**
   * Calls the listener, on any thread, whenever a node may have been removed.
   *
   * @return an action that unsubscribes the listener
   */
  default Runnable onRemoval(Runnable listener) {
    return () -> {};
  }

  /**
   * Returns a check of whether the root of an accepted chain is still trusted. The check runs for
   * each request of the connection, on its thread. The default assumes that roots never change.
   */
  default BooleanSupplier stillTrusted(List<X509Certificate> chain) {
    return () -> true;
  }
}
