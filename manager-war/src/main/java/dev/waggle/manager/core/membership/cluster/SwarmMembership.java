package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.id.NodeId;

/**
 * Port to the one place that opens and closes this node's part in a swarm. Every call blocks until
 * it is done or refused; refusals are {@link
 * dev.waggle.manager.core.state.decision.RejectedException}.
 */
public interface SwarmMembership {
  /** The join goes on in the background. */
  Rejection JOIN_TIMEOUT =
      Rejection.unavailable(
          "Timeout was reached before node joined. The attempt to join the swarm will continue in"
              + " the background. Use the \"docker info\" command to see the current swarm status"
              + " of your node.");

  /** What this node is now. Never blocks. */
  LocalSwarm local();

  /** Makes a new swarm with this node as its only manager; returns when it leads. */
  NodeId init(SwarmInitRequest request);

  /**
   * Joins the swarm that the token belongs to; returns when this node is really a member. After 20
   * s it refuses with {@link #JOIN_TIMEOUT}.
   */
  void join(SwarmJoinRequest request);

  /** Leaves: stops the tasks of this node and wipes its part of the swarm. */
  void leave(boolean force);

  /** Opens a locked manager with the key as it was typed. Does not wait for a leader. */
  void unlock(String key);

  /** Returns when this manager's disk has followed what its state says of autolock. */
  void awaitSealed();

  /** A response with this unlock key is on its way: the keys from before it stop working soon. */
  void handedOut(String key);
}
