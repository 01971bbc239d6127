package dev.waggle.manager.adapter.gate.access;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Checks a node's certificate after the TLS handshake. The handshake accepts expired certificates,
 * because they still identify a node. Thread-safe; no call blocks.
 */
@FunctionalInterface
public interface Certificates {
  enum CertificateStatus {
    /** Valid: the node has all rights of its role. */
    VALID,
    /** Expired, but the node may renew it. */
    RENEWABLE,
    /** Expired and not renewable. The node may only ask whether the swarm was recreated. */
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

  CertificateStatus of(X509Certificate certificate);

  /** Looks the certificate up in the cluster state. Without a state, all count as listed. */
  default Listing listing(X509Certificate certificate) {
    return Listing.LISTED;
  }

  /**
   * Calls the listener, on any thread, each time a node may have been removed.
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
