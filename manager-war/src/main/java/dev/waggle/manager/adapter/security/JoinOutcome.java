package dev.waggle.manager.adapter.security;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.RenewGrant;

/**
 * The result of asking a manager for a certificate.
 *
 * @param <G> what is granted: {@link JoinGrant} or {@link RenewGrant}
 */
public sealed interface JoinOutcome<G> {
  /** Granted, and the certificate was checked: it fits the key, the root, and the grant. */
  record Granted<G>(G grant, NodeCertificate certificate) implements JoinOutcome<G> {}

  /** The request was refused. A retry would get the same answer. */
  record Refused<G>(Rejection rejection) implements JoinOutcome<G> {}

  /**
   * No manager answered, or none could decide. A retry may succeed.
   *
   * @param why a message for the user
   * @param reached whether the message came from the peer
   */
  record Unanswered<G>(String why, boolean reached) implements JoinOutcome<G> {
    public Unanswered(String why) {
      this(why, false);
    }
  }
}
