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
  /** What its owner may have. */
  enum Worth {
    /** All that its role opens. */
    VALID,
    /** The next one. */
    ENDED,
    /** To hear that the swarm goes on without it. */
    FORGOTTEN
  }

  /** What the state says of its node and key, whatever its dates are. */
  enum Listing {
    LISTED,
    /** The node has replaced it, never had it, or has got it a moment ago. */
    OTHER_KEY,
    /** The node was removed, or has joined a moment ago. */
    NO_NODE
  }

  Worth of(X509Certificate shown);

  /** Asked for each request. Without a state all are listed. */
  default Listing listing(X509Certificate shown) {
    return Listing.LISTED;
  }

  /**
   * Calls the listener, on any thread, whenever a node may have been removed.
   *
   * @return what ends the calls
   */
  default Runnable onRemoval(Runnable listener) {
    return () -> {};
  }

  /**
   * Whether the root of a chain that a handshake has let in is still trusted; asked for each
   * request of that connection, on its thread. Where roots never change it is.
   */
  default BooleanSupplier stillTrusted(List<X509Certificate> chain) {
    return () -> true;
  }
}
