package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity.Listeners;

/** The result of one attempt to join, unless it is refused. */
public sealed interface JoinAnswer {

  /**
   * @param listeners with the address at which the leader has found this node
   */
  record Granted(JoinGrant grant, NodeCredentials credentials, Listeners listeners)
      implements JoinAnswer {}

  /**
   * @param reached whether {@code why} is a manager's response, not a connection error
   */
  record Unanswered(String why, boolean reached) implements JoinAnswer {}
}
