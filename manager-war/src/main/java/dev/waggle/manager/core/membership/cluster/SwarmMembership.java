package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.id.NodeId;

/**
 * Changes this node's swarm membership. Every call blocks until it is done or refused; refusals are
 * {@link dev.waggle.manager.core.state.decision.RejectedException}.
 */
public interface SwarmMembership {
  /** Docker's error when a join times out. The join continues in the background. */
  Rejection JOIN_TIMEOUT =
      Rejection.unavailable(
          "Timeout was reached before node joined. The attempt to join the swarm will continue in"
              + " the background. Use the \"docker info\" command to see the current swarm status"
              + " of your node.");

  /** Returns this node's swarm status. Never blocks. */
  LocalSwarm local();

  /** Makes a new swarm with this node as its only manager; returns when it leads. */
  NodeId init(SwarmInitRequest request);

  /**
   * Joins the swarm that the token belongs to; returns when this node is really a member. After 20
   * s it refuses with {@link #JOIN_TIMEOUT}.
   */
  void join(SwarmJoinRequest request);

  /** Leaves the swarm: stops this node's tasks and deletes its swarm data. */
  void leave(boolean force);

  /** Unlocks this manager with the key as the user typed it. Does not wait for a leader. */
  void unlock(String key);

  /** Waits until the swarm's autolock setting has been applied to this manager's disk. */
  void awaitSealed();

  /** Records that this unlock key is being sent to a client. Earlier keys soon stop working. */
  void onKeyFetched(String key);
}
