package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Forcing;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Starting;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Close;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.CopyLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.DropLogCopy;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.FollowAutolock;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.LogStart;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenClusterPort;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.PutLogBack;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StartLog;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Epochs;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LockedManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.MachineAddresses;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@code swarm init --force-new-cluster}: the swarm continues from this manager's data alone, in an
 * epoch above all that it has seen. After a failure log and identity are what they were.
 */
final class ForceNewCluster {
  private ForceNewCluster() {}

  /** Queries the other managers before changing any state, so a refusal changes nothing. */
  static Flow begin(LocalNode node, NodeRequest.Force request) {
    Preconditions.of(node).requireMayForce();
    return flow()
        .exclusive() // reopening the log in between would outdate the answers
        .ask(
            new Epochs(EpochWatch.otherManagers(node), true),
            peers -> requireNewestData(node, peers))
        .ask(
            new LockedManagers(node.self().otherManagers(), true),
            ForceNewCluster::requireNoneLocked)
        .ask(
            new MachineAddresses(node.self()),
            machine -> force(node, request.listeners().orElse(machine.detected())))
        .then(() ->
            node.state() instanceof Manager
                ? applyAutolock(node, request)
                : NodeStart.resume(node));
  }

  private static Flow requireNewestData(LocalNode node, Map<ManagerAddress, EpochStatus> peers) {
    Optional<OpenLog> log = node.facts().log();
    return refuseIf(
        EpochWatch.rule(node)
            .forceRefusal(
                EpochWatch.peerStatuses(peers),
                log.map(OpenLog::lastTerm).orElse(0L),
                log.map(OpenLog::lastIndex).orElse(0L))
            .map(Rejection::failedPrecondition));
  }

  private static Flow requireNoneLocked(Map<ManagerAddress, Optional<Epoch>> locked) {
    return refuseIf(EpochRule.lockedRefusal(locked.keySet()).map(Rejection::failedPrecondition));
  }

  /** Other managers may have the damaged entry, so discarding it requires --accept-cut. */
  private static Flow requireIntactLog(LocalNode node) {
    String damaged = "The last entry in this manager's Raft log is damaged: nothing was changed. ";
    return refuseIf(
        node.facts()
            .log()
            .flatMap(OpenLog::lastEntryDamaged)
            .map(advice -> Rejection.unavailable((damaged + advice).strip())));
  }

  private static Flow refuseIf(Optional<Rejection> why) {
    return why.map(RejectedException::new).map(flow()::fail).orElse(flow());
  }

  private static Flow force(LocalNode node, Listeners listeners) {
    return requireIntactLog(node)
        .ask(
            new ReadAgentReport(node.self()),
            agent -> store(node, asSoleManager(node, listeners, agent)));
  }

  private static NodeIdentity asSoleManager(
      LocalNode node, Listeners listeners, AgentReport agent) {
    NodeIdentity self = node.self();
    RaftMembership member = self.raftMember().orElseThrow();
    return self.withEpoch(self.stage() == Stage.FORCING ? self.epoch() : nextEpoch(node, agent))
        .withStage(Stage.FORCING)
        .withListeners(listeners)
        .withManagers(List.of(new ManagerAddress(self.nodeId(), listeners.advertise())))
        .withRaftMember(
            member.withVoters(
                List.of(new RaftMembership.Voter(member.raftId(), listeners.raft()))));
  }

  /**
   * Includes the epoch in the agent's files, because without a leader the agent cannot report it.
   */
  private static Epoch nextEpoch(LocalNode node, AgentReport agent) {
    NodeIdentity self = node.self();
    NodeFacts facts = node.facts();
    long highest =
        Stream.of(
                self.foreignEpochs().stream().map(Epoch::count).max(Long::compare),
                facts
                    .appliedState()
                    .flatMap(ClusterState::cluster)
                    .map(c -> c.bookkeeping().epoch()),
                facts.log().map(OpenLog::highestEpoch),
                agent
                    .fence()
                    .filter(held -> held.swarm().equals(self.clusterId()))
                    .map(Fence::epoch))
            .flatMap(Optional::stream)
            .reduce(self.epoch().count(), Math::max);
    long next = highest + 1;
    while (agent.refused().contains(next)) { // agents know an epoch only by its number
      next++;
    }
    return facts.freshEpoch(next);
  }

  private static Flow store(LocalNode node, NodeIdentity next) {
    return flow()
        .enter(new Forcing())
        .run(new Close(true))
        .run(new CopyLog(node.self()))
        .run(new Save(next))
        .branch(
            () -> flow().mark(Step.EPOCH_KEPT).then(() -> startEpoch(node)),
            // Delete the copy, in case it has filled the disk.
            failure ->
                (node.self().stage() == Stage.FORCING ? flow() : flow().run(new DropLogCopy()))
                    .then(() -> afterRollback(node, failure)));
  }

  /** Resumes after a crash by repeating all steps. */
  static Flow resume(LocalNode node) {
    return flow()
        .enter(new Forcing())
        .run(new Close(true))
        .then(() -> startEpoch(node))
        .then(() -> node.state() instanceof Manager ? flow() : NodeStart.resume(node));
  }

  /** Opens the cluster port last: once other nodes have seen the epoch, it cannot be undone. */
  private static Flow startEpoch(LocalNode node) {
    NodeIdentity self = node.self();
    Command<NodeId> first =
        RoleCommands.forceNewEpoch(
            self.nodeId(),
            self.epoch().count(),
            self.listeners().advertise(),
            new RaftMembership.Voter(
                self.raftMember().orElseThrow().raftId(), self.listeners().raft()));
    return flow()
        .run(new StartLog(self, LogStart.FORCED))
        .mark(Step.OPENED)
        .then(() -> SoleLeadership.submit(node, first))
        .mark(Step.EPOCH_WRITTEN)
        .run(new OpenClusterPort(self))
        .branch(
            () ->
                flow()
                    .run(new DropLogCopy())
                    .then(() -> NodeStart.markComplete(node))
                    .enter(new Manager()),
            failure ->
                flow()
                    .run(new Close(true))
                    .run(new PutLogBack())
                    .then(() -> afterRollback(node, failure)));
  }

  /** Reports the failure. If there was no log copy to roll back to, the node retries later. */
  private static Flow afterRollback(LocalNode node, RuntimeException failure) {
    return node.self().stage() == Stage.FORCING
        ? flow().fail(failure)
        : flow()
            .log(Level.ERROR, "--force-new-cluster failed", failure)
            .enter(new Starting(""))
            .refuse(failure);
  }

  /** Enables autolock if requested, keeping an existing key. A failure keeps the new epoch. */
  private static Flow applyAutolock(LocalNode node, NodeRequest.Force request) {
    return flow()
        .then(() -> request.autolock().map(on -> SoleLeadership.submit(node, on)).orElse(flow()))
        .run(new FollowAutolock())
        .onFailure(flow()::refuse);
  }
}
