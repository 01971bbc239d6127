package dev.waggle.manager.adapter.security;

import java.security.PublicKey;

/** Decides which peers are accepted with a certificate that is expired or not yet valid. */
@FunctionalInterface
public interface ExpiredCertificateRule {
  ExpiredCertificateRule NOBODY = (_, _) -> false;

  /** Accepts every such certificate. Authorization is left to the caller. */
  ExpiredCertificateRule ANYBODY = (_, _) -> true;

  /**
   * Whether the peer is accepted. Runs on TLS handshake threads, so it must not block.
   *
   * @param key the certificate's public key, whose private key the peer has proved to hold
   */
  boolean accepts(Identity peer, PublicKey key);
}
