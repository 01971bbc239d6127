package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AddressChange;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.ManagerLife;
import dev.waggle.protocol.RaftSeat;
import dev.waggle.protocol.RenewGrant;
import dev.waggle.protocol.RenewRequest;
import dev.waggle.protocol.RootAnswer;
import java.util.Optional;

/**
 * Port: who may become a node, and which manager takes part in the log. Calls block; refusals are
 * {@link dev.waggle.manager.core.state.decision.RejectedException}. But for {@link #root} and
 * {@link #life} they are for the leader.
 */
public interface Admission {
  /** What the swarm trusts; public, and the same on every member. */
  RootAnswer root();

  /**
   * Admits a machine whose token is valid.
   *
   * @param peer the address that it comes from, used where it named none
   */
  JoinGrant join(JoinRequest request, String peer);

  /** The next certificate of a node that showed its present one. */
  RenewGrant renew(NodeId node, RenewRequest request);

  /** Makes a manager that holds the log a voter; done when it returns, and again without effect. */
  void takeSeat(NodeId manager);

  /**
   * A new place in the log for a manager that lost its own, under a raft id that never was; the
   * former one votes no more. Asked again it hands out another.
   *
   * @return the raft id and the voters, without it
   */
  RaftSeat readmit(NodeId manager);

  /**
   * A manager is reached elsewhere from now on; refused if nobody answers there as that manager.
   */
  void moved(NodeId manager, AddressChange change);

  /**
   * The epoch that this manager is in; asked of each manager, not of the leader.
   *
   * @param asking the node that wants to know; empty if it is a person
   */
  ManagerLife life(Optional<NodeId> asking);

  /** Takes a manager that leaves out of the voters; refused when the rest had no majority. */
  void leaveSeat(NodeId manager);
}
