package dev.waggle.manager.app.membership;

import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.membership.cluster.Leaderless;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentFence;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentHoldsAnything;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentNews;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentRole;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AskToJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.CheckDisk;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ConfiguredJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Epochs;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.HeldCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LeaveSeat;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LockedManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.MachineAddresses;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NewSeat;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextKey;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReportAddresses;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.RoleHint;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Submit;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.SurveyManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TakeSeat;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TryCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Whereabouts;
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
  private final SeatClient seats;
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
    this.seats = new SeatClient(runtime.peers(), runtime.current()::thisNodeLeads, admission);
    this.renewals = new RenewalClient(runtime, admission);
    this.data = runtime.home().directory();
    this.agent = new AgentDirectory(data);
  }

  @Override
  public Object to(NodeQuery<?> query) throws InterruptedException {
    if (query instanceof AgentRole ask) {
      return ask.answer(role());
    } else if (query instanceof AgentFence ask) {
      return ask.answer(agent.fence());
    } else if (query instanceof AgentNews ask) {
      return ask.answer(report(ask.self().nodeId()));
    } else if (query instanceof AgentHoldsAnything ask) {
      return ask.answer(agent.holdsAnything());
    } else if (query instanceof MachineAddresses ask) {
      NodeIdentity self = ask.self();
      return ask.answer(
          new Whereabouts(
              addresses.now(self), self.seat().isPresent() && addresses.isGone(self.listeners())));
    } else if (query instanceof CheckDisk ask) {
      return ask.answer(runtime.space().poll());
    } else if (query instanceof ConfiguredJoin ask) {
      return ask.answer(joins.configured());
    }
    return ofCertificates(query);
  }

  private Object ofCertificates(NodeQuery<?> query) throws InterruptedException {
    if (query instanceof HeldCertificate ask) {
      return ask.answer(renewals.held());
    } else if (query instanceof NextKey ask) {
      return ask.answer(renewals.key(ask.same()));
    } else if (query instanceof NextCertificate ask) {
      return ask.answer(renewals.next(ask));
    } else if (query instanceof TryCertificate ask) {
      return ask.answer(renewals.isAccepted(ask));
    } else if (query instanceof AskToJoin ask) {
      return ask.answer(joins.ask(ask.join(), ask.timeout()));
    }
    return ofManagers(query);
  }

  private Object ofManagers(NodeQuery<?> query) throws InterruptedException {
    if (query instanceof TakeSeat ask) {
      return ask.answer(seats.take(ask.self()));
    } else if (query instanceof LeaveSeat ask) {
      return ask.answer(seats.leave(ask.self()));
    } else if (query instanceof NewSeat ask) {
      return ask.answer(seats.readmit(ask.self()));
    } else if (query instanceof ReportAddresses ask) {
      return ask.answer(
          seats.moved(
              ask.self(), new AddressChange(ask.listeners().advertise(), ask.listeners().raft())));
    } else if (query instanceof Submit ask) {
      runtime.current().begin(ask.command());
      return ask.answer(true);
    } else if (query instanceof Epochs ask) {
      return ask.answer(poll.epochStatuses(ask.managers(), ask.beforeForce()));
    } else if (query instanceof LockedManagers ask) {
      return ask.answer(poll.locked(ask.managers(), ask.beforeForce()));
    } else if (query instanceof SurveyManagers ask) {
      List<Leaderless.Voter> found = poll.survey(ask.self(), runtime);
      runtime.current().surveyed(found);
      return ask.answer(found);
    }
    throw new AssertionError("unreachable: " + query);
  }

  private Optional<RoleHint> role() {
    Optional<AssignedRole.Read> now = AssignedRole.read(data, cachedRole);
    cachedRole = now;
    return now.map(read -> new RoleHint(read.role(), read.trust(), read.stamp()));
  }

  private AgentReport report(NodeId self) {
    Optional<Fence> fence = agent.fence();
    return new AgentReport(
        fence,
        agent.managers(),
        RestoreFiles.called(data, self, fence).map(RestoredManager::manager),
        RestoreFiles.refused(data, self).epochs(),
        agent.isRemoved(self),
        agent.isUnlisted(self));
  }
}
