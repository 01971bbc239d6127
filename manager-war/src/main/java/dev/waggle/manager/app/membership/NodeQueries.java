package dev.waggle.manager.app.membership;

import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AddressCheck;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentFence;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentHoldsAnything;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentRole;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AskToJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.CheckDisk;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ConfiguredJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Epochs;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.JoinVoters;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LeaveVoters;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LockedManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.MachineAddresses;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NewRaftId;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextKey;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.PollManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReportAddresses;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.RoleHint;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Submit;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TryCertificate;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.AssignedRole;
import dev.waggle.node.RestoreFiles;
import dev.waggle.protocol.AddressChange;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RestoredManager;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Answers the lifecycle's queries. Each call has a thread of its own, and may block. */
final class NodeQueries implements NodeLoop.Answers {
  private final NodeRuntime runtime;
  private final NodeAddresses addresses;
  private final JoinRequests joins;
  private final ManagerPoll poll;
  private final VoterClient voterClient;
  private final RenewalClient renewals;
  private final Path data;
  private final AgentDirectory agent;

  /** Caches the agent's role file, which is polled often and parsed only when it has changed. */
  private volatile Optional<AssignedRole.Read> cachedRole = Optional.empty();

  NodeQueries(
      NodeRuntime runtime,
      NodeAddresses addresses,
      JoinRequests joins,
      ManagerPoll poll,
      Admission admission) {
    this.runtime = runtime;
    this.addresses = addresses;
    this.joins = joins;
    this.poll = poll;
    this.voterClient =
        new VoterClient(runtime.peers(), runtime.current()::thisNodeLeads, admission);
    this.renewals = new RenewalClient(runtime, admission);
    this.data = runtime.dataDirectory().directory();
    this.agent = new AgentDirectory(data);
  }

  @Override
  public Object handle(NodeQuery<?> query) throws InterruptedException {
    return switch (query) {
      case AgentRole q -> q.answer(role());
      case AgentFence q -> q.answer(agent.fence());
      case ReadAgentReport q -> q.answer(report(q.self().nodeId()));
      case AgentHoldsAnything q -> q.answer(agent.hasLeftovers());
      case MachineAddresses q -> {
        NodeIdentity self = q.self();
        yield q.answer(
            new AddressCheck(
                addresses.currentListeners(self),
                self.raftMember().isPresent() && addresses.isGone(self.listeners())));
      }
      case CheckDisk q -> q.answer(runtime.space().poll());
      case ConfiguredJoin q -> q.answer(joins.configured());
      case ReadCertificate q -> q.answer(renewals.currentValidity());
      case NextKey q -> q.answer(renewals.key(q.reuse()));
      case NextCertificate q -> q.answer(renewals.renew(q));
      case TryCertificate q -> q.answer(renewals.isAccepted(q));
      case AskToJoin q -> q.answer(joins.tryJoin(q.join(), q.timeout()));
      case JoinVoters q -> q.answer(voterClient.becomeVoter(q.self()));
      case LeaveVoters q -> q.answer(voterClient.leaveVoters(q.self()));
      case NewRaftId q -> q.answer(voterClient.readmit(q.self()));
      case ReportAddresses q ->
          q.answer(
              voterClient.reportAddresses(
                  q.self(), new AddressChange(q.listeners().advertise(), q.listeners().raft())));
      case Submit q -> {
        runtime.current().submitInitial(q.command());
        yield q.answer(true);
      }
      case Epochs q -> q.answer(poll.epochStatuses(q.managers(), q.beforeForce()));
      case LockedManagers q -> q.answer(poll.findLocked(q.managers(), q.beforeForce()));
      case PollManagers q -> {
        List<NoLeaderAdvice.Voter> voters = poll.pollAll(q.self(), runtime);
        runtime.current().setPolledManagers(voters);
        yield q.answer(voters);
      }
    };
  }

  private Optional<RoleHint> role() {
    Optional<AssignedRole.Read> latest = AssignedRole.read(data, cachedRole);
    cachedRole = latest;
    return latest.map(read -> new RoleHint(read.role(), read.trust(), read.stamp()));
  }

  private AgentReport report(NodeId self) {
    Optional<Fence> fence = agent.fence();
    return new AgentReport(
        fence,
        agent.managers(),
        RestoreFiles.pending(data, self, fence).map(RestoredManager::manager),
        RestoreFiles.refused(data, self).epochs(),
        agent.isRemoved(self),
        agent.isUnlisted(self));
  }
}
