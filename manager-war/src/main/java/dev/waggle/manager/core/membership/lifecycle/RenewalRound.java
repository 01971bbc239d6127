package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.cluster.RoleChange;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentFence;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Issued;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextKey;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.SigningRequest;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TryCertificate;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One attempt to renew the node's certificate: asks the managers in turn, and validates the
 * answers. A manager may be in another epoch, that is, in a restored or recreated swarm.
 */
final class RenewalRound {
  private final LocalNode node;
  private final Validity certificate;
  private final RenewalTriggers triggers;
  private final RenewalTiming timing;
  private final Purpose purpose;
  private List<Long> refusedEpochs = List.of();
  private Optional<Issued> result = Optional.empty();

  enum Purpose {
    RENEWAL,
    /** A precautionary check of the role. It keeps the key and ignores other epochs. */
    ROLE_CHECK
  }

  RenewalRound(
      LocalNode node,
      Validity certificate,
      RenewalTriggers triggers,
      RenewalTiming timing,
      Purpose purpose) {
    this.node = node;
    this.certificate = certificate;
    this.triggers = triggers;
    this.timing = timing;
    this.purpose = purpose;
  }

  /** Runs the attempt. Reuses the key in a new epoch, so a worker can return to its old swarm. */
  Flow request() {
    return flow()
        .ask(
            new NextKey(purpose == Purpose.ROLE_CHECK || triggers.followsLaterEpoch(node.self())),
            key -> flow().ask(new ReadAgentReport(node.self()), report -> begin(report, key)));
  }

  private Flow begin(AgentReport report, SigningRequest key) {
    refusedEpochs = report.refused();
    return request(managersToAsk(report), key);
  }

  /** The result of {@link #request}. If it is empty, the next attempt is scheduled. */
  Optional<Issued> result() {
    return result;
  }

  boolean hasExpired() {
    return node.facts().wallClock().isAfter(certificate.until());
  }

  /**
   * Orders the managers to ask. Those in the identity may all be gone, while the agent knows the
   * current ones. A worker asks the agent's first; a manager asks them last, and only in its own
   * epoch. A manager also asks itself, because it may lead.
   */
  private List<ManagerAddress> managersToAsk(AgentReport agent) {
    NodeIdentity self = node.self();
    List<ManagerAddress> current =
        agent.managers().stream().filter(one -> !one.nodeId().equals(self.nodeId())).toList();
    ManagerAddress own = new ManagerAddress(self.nodeId(), self.listeners().localAddress());
    boolean agentIsAhead =
        agent.fence().filter(highest -> highest.epoch() > self.epoch().count()).isPresent();
    Stream<List<ManagerAddress>> order =
        self.raftMember().isPresent()
            ? Stream.of(self.otherManagers(), List.of(own), agentIsAhead ? List.of() : current)
            : Stream.of(agent.restored().stream().toList(), current, self.otherManagers());
    return order.flatMap(List::stream).distinct().toList();
  }

  private Flow request(List<ManagerAddress> managers, SigningRequest key) {
    if (managers.isEmpty()) {
      timing.onFailure(node.facts().nanos());
      return flow();
    }
    ManagerAddress first = managers.getFirst();
    Supplier<Flow> tryNext = () -> request(managers.subList(1, managers.size()), key);
    return flow()
        .ask(
            new NextCertificate(first, node.self(), key),
            answer ->
                answer.isEmpty()
                    ? tryNext.get()
                    : flow()
                        .ask(
                            new AgentFence(), fence -> check(answer.get(), first, fence, tryNext)));
  }

  private Flow check(
      Issued next, ManagerAddress from, Optional<Fence> fence, Supplier<Flow> tryNext) {
    String ignoring = "ignoring the certificate from " + from.addr() + ": ";
    if (isOfAnotherSwarm(next.grant().epoch(), from, fence)) {
      return flow().log(Level.DEBUG, ignoring + "that manager is in another swarm").then(tryNext);
    }
    RoleChange change = RoleChange.of(node.self(), next.grant());
    if (change instanceof RoleChange.Foreign foreign) {
      return flow().log(Level.WARNING, ignoring + foreign.why()).then(tryNext);
    }
    if (change instanceof RoleChange.SameRole && isAheadOfLog(next.validity().trust())) {
      timing.onFailure(node.facts().nanos());
      return flow()
          .log(
              Level.INFO,
              "this manager keeps its current certificate until its Raft log has the new root CA");
    }
    if (next.validity().from().isAfter(node.facts().wallClock())) {
      return keepCurrent(
          "the new one is not valid until "
              + next.validity().from()
              + " by this machine's clock; check the clocks of this machine and of the leader");
    }
    List<ManagerAddress> peers =
        Stream.of(List.of(from), node.self().otherManagers(), next.grant().managers())
            .flatMap(List::stream)
            .filter(manager -> !manager.nodeId().equals(node.self().nodeId()))
            .distinct()
            .toList();
    return peers.isEmpty() ? accept(next) : tryAt(peers, next);
  }

  /** Tests the certificate first: if the leader's clock is fast, it would cut this node off. */
  private Flow tryAt(List<ManagerAddress> peers, Issued next) {
    if (peers.isEmpty()) {
      return keepCurrent(
          "no other manager accepts the new one, which is valid from "
              + next.validity().from()
              + "; if this lasts, compare the clocks of the managers");
    }
    return flow()
        .ask(
            new TryCertificate(peers.getFirst(), next.credentials()),
            accepted -> accepted ? accept(next) : tryAt(peers.subList(1, peers.size()), next));
  }

  private Flow accept(Issued next) {
    result = Optional.of(next);
    return flow();
  }

  private Flow keepCurrent(String why) {
    timing.onUnusable(node.facts().nanos());
    return flow().log(Level.WARNING, "this node keeps its current certificate: " + why);
  }

  /**
   * A node accepts another epoch only if its own has no leader. An agent with an expired
   * certificate cannot check that, so its node accepts once only the other epoch has answered for a
   * minute.
   */
  private boolean isOfAnotherSwarm(Epoch offered, ManagerAddress from, Optional<Fence> fence) {
    NodeIdentity self = node.self();
    if (offered.equals(self.epoch())) {
      return triggers.followsLaterEpoch(self);
    }
    // Another epoch could delete a manager's log, so accept it only from managers in the identity.
    if (purpose == Purpose.ROLE_CHECK
        || (self.raftMember().isPresent() && !self.managers().contains(from))) {
      return true;
    }
    boolean ownHasLeader =
        self.raftMember().isPresent()
            ? node.facts().hasLeader()
            : fence.filter(highest -> highest.epoch() < offered.count()).isPresent()
                && !(hasExpired() && timing.onlyOtherEpochAnswers(node.facts().nanos()));
    return ownHasLeader
        || (self.raftMember().isEmpty() && refusedEpochs.contains(offered.count()))
        || self.foreignEpochs().contains(offered);
  }

  /**
   * Whether the certificate's CA is not in this manager's Raft log yet. False while the current
   * certificate is invalid, because the log cannot catch up without a valid one.
   */
  private boolean isAheadOfLog(String trust) {
    return !mayTrust(node, trust)
        && !certificate.trust().equals(trust)
        && certificate.includes(node.facts().wallClock());
  }

  /**
   * A manager trusts only the root CA in its Raft log, because --force-new-cluster would use it.
   */
  static boolean mayTrust(LocalNode node, String trust) {
    return node.self().raftMember().isEmpty()
        || node.facts()
            .appliedState()
            .flatMap(ClusterState::cluster)
            .filter(cluster -> cluster.bookkeeping().trustMark().equals(trust))
            .isPresent();
  }
}
