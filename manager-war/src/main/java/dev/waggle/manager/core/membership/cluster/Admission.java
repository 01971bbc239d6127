package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AddressChange;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RenewGrant;
import dev.waggle.protocol.RenewRequest;
import dev.waggle.protocol.RootAnswer;
import java.util.Optional;

/**
 * Admits nodes to the swarm and managers to Raft. Calls block; refusals are {@link
 * dev.waggle.manager.core.state.decision.RejectedException}. All methods except {@link #root} and
 * {@link #epochStatus} must run on the leader.
 */
public interface Admission {
  /** Returns the swarm's root CA certificate, which is public and the same on every member. */
  RootAnswer root();

  /**
   * Admits a machine whose token is valid.
   *
   * @param peer the connection's source address, used if the request names no host
   */
  JoinGrant join(JoinRequest request, String peer);

  /** Issues the next certificate to a node that authenticated with its current one. */
  RenewGrant renew(NodeId node, RenewRequest request);

  /** Makes a manager that has copied the log a voter, and waits for that. Idempotent. */
  void joinVoters(NodeId manager);

  /**
   * Gives a new raft id to a manager that lost its log, and removes its old id from the voters.
   * Each call returns a different id.
   *
   * @return the new raft id and the current voters, which do not include it yet
   */
  RaftMembership readmit(NodeId manager);

  /** Records a manager's new addresses. Refused if the manager is not reachable there. */
  void updateAddresses(NodeId manager, AddressChange change);

  /**
   * Returns this manager's own epoch and log position. Not forwarded to the leader.
   *
   * @param caller the calling node; empty if the caller is a user
   */
  EpochStatus epochStatus(Optional<NodeId> caller);

  /** Removes a leaving manager from the voters. Refused if the rest would have no quorum. */
  void leaveVoters(NodeId manager);
}
