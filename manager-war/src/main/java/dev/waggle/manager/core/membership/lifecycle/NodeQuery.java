package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.membership.cluster.Leaderless;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerLife;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.RaftSeat;
import dev.waggle.protocol.RenewGrant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A question to other managers, to this machine or to its agent. Several may be in flight, and each
 * ends within a bounded time. The answer is dropped if the node has moved on meanwhile.
 *
 * @param <A> the answer
 */
public sealed interface NodeQuery<A> {

  /** Lets the compiler check that an answer fits its query. */
  default Object answer(A value) {
    return value;
  }

  /** Whether clients' requests wait for the answer. */
  default boolean holdsRequests() {
    return false;
  }

  /** The join that the node's options ask for. */
  record ConfiguredJoin() implements NodeQuery<Optional<PendingJoin>> {}

  /** Fails with a {@code RejectedException} if the join is refused for good. */
  record AskToJoin(PendingJoin join, Duration timeout) implements NodeQuery<JoinAnswer> {}

  /** Whether the leader has made this node a voter. */
  record TakeSeat(NodeIdentity self) implements NodeQuery<Boolean> {
    /** A leave that overtook it would leave a voter behind that never answers. */
    @Override
    public boolean holdsRequests() {
      return true;
    }
  }

  /** Whether this node is no voter any more. */
  record LeaveSeat(NodeIdentity self) implements NodeQuery<Boolean> {}

  /** A new raft id in place of the one whose log is lost; empty if no leader grants one now. */
  record NewSeat(NodeIdentity self) implements NodeQuery<Optional<RaftSeat>> {}

  /** Whether the leader has reached this manager there, and has stored the addresses. */
  record ReportAddresses(NodeIdentity self, Listeners listeners) implements NodeQuery<Boolean> {}

  /** Submits a command to this node's own log, also while it is forcing. */
  record Submit(Command<?> command) implements NodeQuery<Boolean> {}

  /**
   * The epochs of those managers that answer.
   *
   * @param patiently silence gives up a manager's data, so outlast lost packets and a busy machine
   */
  record Epochs(List<ManagerAddress> managers, boolean patiently)
      implements NodeQuery<Map<ManagerAddress, ManagerLife>> {}

  /** Those that say that they are locked, with their epochs. That is not authenticated. */
  record LockedManagers(List<ManagerAddress> managers, boolean patiently)
      implements NodeQuery<Map<ManagerAddress, Optional<Epoch>>> {}

  /** How all managers are found, for the advice of one without a leader. */
  record SurveyManagers(NodeIdentity self) implements NodeQuery<List<Leaderless.Voter>> {}

  record HeldCertificate() implements NodeQuery<Validity> {}

  /** The key for the next certificate: the present one, or a new one. */
  record NextKey(boolean same) implements NodeQuery<SigningRequest> {}

  /** Empty if that manager gives none. */
  record NextCertificate(ManagerAddress manager, NodeIdentity self, SigningRequest key)
      implements NodeQuery<Optional<Issued>> {}

  /** Whether that manager accepts a connection with these. */
  record TryCertificate(ManagerAddress manager, NodeCredentials next)
      implements NodeQuery<Boolean> {}

  record MachineAddresses(NodeIdentity self) implements NodeQuery<Whereabouts> {}

  /** Whether to reopen a log that has stopped for lack of space. */
  record CheckDisk() implements NodeQuery<Boolean> {}

  /** The highest fence that the agent has taken, in whichever swarm. */
  record AgentFence() implements NodeQuery<Optional<Fence>> {}

  record AgentRole() implements NodeQuery<Optional<RoleHint>> {}

  record AgentNews(NodeIdentity self) implements NodeQuery<AgentReport> {}

  /** Whether the agent still has tasks or networks. */
  record AgentHoldsAnything() implements NodeQuery<Boolean> {}

  /** A private key and the request for its certificate, as PEM text. */
  record SigningRequest(String key, String request) {
    @Override
    public String toString() {
      return "SigningRequest[***]";
    }
  }

  /** A certificate that fits its key and its root. */
  record Issued(RenewGrant grant, NodeCredentials credentials, Validity validity) {}

  /**
   * @param fitting the listeners that the node should have on this machine as it is now
   * @param gone whether it advertises an address that the machine does not have
   */
  record Whereabouts(Listeners fitting, boolean gone) {}

  /**
   * What the leader has last told the agent.
   *
   * @param trust the mark of the credentials to fetch, in a root rotation
   * @param stamp changes each time that the agent is told
   */
  record RoleHint(Role role, Optional<String> trust, String stamp) {}

  /**
   * What the agent has heard of its node.
   *
   * @param managers the current ones; a worker's identity has only those of its last renewal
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
