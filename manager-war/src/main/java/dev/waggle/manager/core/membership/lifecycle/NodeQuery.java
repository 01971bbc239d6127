package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RenewGrant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request from the lifecycle to other managers, to this machine or to its agent. Several may be
 * in flight, and each ends within a bounded time. The answer is dropped if its flow was cancelled.
 *
 * @param <A> the answer's type
 */
public sealed interface NodeQuery<A> {

  /** Lets the compiler check that an answer fits its query. */
  default Object answer(A value) {
    return value;
  }

  /** Whether clients' requests wait for the answer. */
  default boolean blocksRequests() {
    return false;
  }

  /** Reads the join that the node's start options configure, if any. */
  record ConfiguredJoin() implements NodeQuery<Optional<PendingJoin>> {}

  /** Fails with a {@code RejectedException} if the join is refused for good. */
  record AskToJoin(PendingJoin join, Duration timeout) implements NodeQuery<JoinAnswer> {}

  /** Asks the leader to make this node a voter. The answer says whether it did. */
  record JoinVoters(NodeIdentity self) implements NodeQuery<Boolean> {
    /** A concurrent leave could finish first, and leave a dead voter behind. */
    @Override
    public boolean blocksRequests() {
      return true;
    }
  }

  /** Asks the leader to remove this node from the voters. The answer says whether it did. */
  record LeaveVoters(NodeIdentity self) implements NodeQuery<Boolean> {}

  /** Requests a new raft id after the log was lost; empty if no leader grants one now. */
  record NewRaftId(NodeIdentity self) implements NodeQuery<Optional<RaftMembership>> {}

  /** Reports new addresses. The answer says whether the leader has verified and stored them. */
  record ReportAddresses(NodeIdentity self, Listeners listeners) implements NodeQuery<Boolean> {}

  /** Submits a command to this node's own log, even during --force-new-cluster. */
  record Submit(Command<?> command) implements NodeQuery<Boolean> {}

  /**
   * Queries the managers for their epochs. Those that do not answer are omitted.
   *
   * @param beforeForce use a long timeout, because forcing discards a silent manager's data
   */
  record Epochs(List<ManagerAddress> managers, boolean beforeForce)
      implements NodeQuery<Map<ManagerAddress, EpochStatus>> {}

  /** Finds the managers that report being locked, with their epochs. Not authenticated. */
  record LockedManagers(List<ManagerAddress> managers, boolean beforeForce)
      implements NodeQuery<Map<ManagerAddress, Optional<Epoch>>> {}

  /** Collects the condition of all managers, to advise the operator when there is no leader. */
  record PollManagers(NodeIdentity self) implements NodeQuery<List<NoLeaderAdvice.Voter>> {}

  record ReadCertificate() implements NodeQuery<Validity> {}

  /** The key for the next certificate: the present one, or a new one. */
  record NextKey(boolean reuse) implements NodeQuery<SigningRequest> {}

  /** Asks a manager for the next certificate; empty if it grants none. */
  record NextCertificate(ManagerAddress manager, NodeIdentity self, SigningRequest key)
      implements NodeQuery<Optional<Issued>> {}

  /** Tests whether the manager accepts a connection with the new credentials. */
  record TryCertificate(ManagerAddress manager, NodeCredentials next)
      implements NodeQuery<Boolean> {}

  record MachineAddresses(NodeIdentity self) implements NodeQuery<AddressCheck> {}

  /** Whether to reopen a log that has stopped for lack of space. */
  record CheckDisk() implements NodeQuery<Boolean> {}

  /**
   * Reads the highest epoch, term and index that the agent has accepted, maybe in another swarm.
   */
  record AgentFence() implements NodeQuery<Optional<Fence>> {}

  record AgentRole() implements NodeQuery<Optional<RoleHint>> {}

  record ReadAgentReport(NodeIdentity self) implements NodeQuery<AgentReport> {}

  /** Whether the agent still has tasks or networks. */
  record AgentHoldsAnything() implements NodeQuery<Boolean> {}

  /** A private key and the request for its certificate, as PEM text. */
  record SigningRequest(String key, String request) {
    @Override
    public String toString() {
      return "SigningRequest[***]";
    }
  }

  /** A new certificate that was verified against its key and its root. */
  record Issued(RenewGrant grant, NodeCredentials credentials, Validity validity) {}

  /**
   * @param detected the listeners that the node should have on this machine as it is now
   * @param isAddressMissing whether it advertises an address that the machine does not have
   */
  record AddressCheck(Listeners detected, boolean isAddressMissing) {}

  /**
   * The role that the leader last sent to the agent.
   *
   * @param trust during a root rotation, identifies the CA configuration to renew to
   * @param stamp changes with each such message
   */
  record RoleHint(Role role, Optional<String> trust, String stamp) {}

  /**
   * What the agent has learned from the managers about its node.
   *
   * @param managers the current managers; a worker's identity has only those of its last renewal
   * @param restored a restored manager that the node is about to follow
   * @param refused the epochs of the restores that the node has refused
   * @param unlisted whether a manager has refused the node's key
   */
  record AgentReport(
      Optional<Fence> fence,
      List<ManagerAddress> managers,
      Optional<ManagerAddress> restored,
      List<Long> refused,
      boolean removed,
      boolean unlisted) {}
}
