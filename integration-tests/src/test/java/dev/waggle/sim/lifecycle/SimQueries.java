package dev.waggle.sim.lifecycle;

import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice.Condition;
import dev.waggle.manager.core.membership.lifecycle.JoinAnswer;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AddressCheck;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentFence;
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
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.SigningRequest;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Submit;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TryCertificate;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RestoredManager;
import dev.waggle.sim.agent.SimDisk;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Answers the lifecycle's queries: those to other machines over the simulated network. */
final class SimQueries {
  private static final long SUBMIT_TIMEOUT = 6_000;

  private final Simulation world;
  private final SimHost host;
  private final SimCalls calls;

  SimQueries(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
    this.calls = new SimCalls(world, host);
  }

  void answer(NodeQuery<?> query, SimNode.Job job) {
    SimDisk agent = host.disk();
    if (query instanceof AgentRole ask) {
      job.of(ask).accept(agent.role());
    } else if (query instanceof AgentFence ask) {
      job.of(ask).accept(agent.fence());
    } else if (query instanceof ReadAgentReport ask) {
      Optional<ManagerAddress> restored = host.rejoin().called().map(RestoredManager::manager);
      job.of(ask)
          .accept(
              new AgentReport(
                  agent.fence(),
                  agent.managers(),
                  restored,
                  host.rejoin().refused().epochs(),
                  agent.isRemoved(),
                  false));
    } else if (query instanceof MachineAddresses ask) {
      job.of(ask).accept(new AddressCheck(host.listeners(), false));
    } else if (query instanceof CheckDisk ask) {
      job.of(ask).accept(host.manager().isPresent() && world.faults().strikes(Fault.LOG_REOPENED));
    } else if (query instanceof ConfiguredJoin ask) {
      job.of(ask).accept(Optional.empty());
    } else if (query instanceof ReadCertificate ask) {
      job.of(ask).accept(SimAdmission.validity(host.dataDirectory().credentials().orElseThrow()));
    } else if (query instanceof NextKey ask) {
      job.of(ask).accept(new SigningRequest("key", "request"));
    } else if (query instanceof Submit ask) {
      submit(ask.command(), job);
    } else {
      askLeader(query, job);
    }
  }

  private void submit(Command<?> command, SimNode.Job job) {
    host.later(SUBMIT_TIMEOUT, () -> job.failed(new RejectedException(LeaderErrors.DEADLINE)));
    host.manager()
        .orElseThrow()
        .submit(
            command,
            Optional.empty(),
            verdict -> {
              if (verdict instanceof Verdict.Refused<?> refused) {
                job.failed(new RejectedException(refused.rejection()));
              } else {
                job.completed(true);
              }
            });
  }

  private void askLeader(NodeQuery<?> query, SimNode.Job job) {
    if (query instanceof AskToJoin ask) {
      JoinAnswer none = new JoinAnswer.Unanswered("no leader answers", false);
      calls.<JoinAnswer>toLeader(
          List.of(ask.join().remote()),
          (leader, reply) -> leader.join(Role.valueOf(ask.join().token()), reply),
          answer -> job.of(ask).accept(answer.orElse(none)));
    } else if (query instanceof NextCertificate ask) {
      calls.toLeader(List.of(ask.manager().addr()), SimAdmission::renew, job.of(ask));
    } else if (query instanceof NewRaftId ask) {
      calls.toLeader(others(ask.self()), SimAdmission::readmit, job.of(ask));
    } else if (query instanceof JoinVoters ask) {
      granted(ask.self(), SimAdmission::joinVoters, job.of(ask));
    } else if (query instanceof LeaveVoters ask) {
      granted(ask.self(), SimAdmission::leaveVoters, job.of(ask));
    } else if (query instanceof ReportAddresses ask) {
      granted(ask.self(), SimAdmission::moved, job.of(ask));
    } else {
      askManagers(query, job);
    }
  }

  private <A> void granted(NodeIdentity self, SimCalls.AtLeader<A> call, Consumer<Boolean> then) {
    calls.toLeader(others(self), call, answer -> then.accept(answer.isPresent()));
  }

  private static List<String> others(NodeIdentity self) {
    return self.otherManagers().stream().map(ManagerAddress::addr).toList();
  }

  private void askManagers(NodeQuery<?> query, SimNode.Job job) {
    if (query instanceof Epochs ask) {
      boolean engineUnreachable = world.has(Bug.EPOCHS_NOT_ASKED);
      calls.epochStatuses(
          engineUnreachable ? List.of() : ask.managers(), ask.beforeForce(), job.of(ask));
    } else if (query instanceof LockedManagers ask) {
      calls.locked(ask.managers(), job.of(ask));
    } else if (query instanceof TryCertificate ask) {
      calls.epochStatuses(
          List.of(ask.manager()), true, told -> job.of(ask).accept(!told.isEmpty()));
    } else if (query instanceof PollManagers ask) {
      NodeIdentity self = ask.self();
      calls.epochStatuses(self.managers(), false, told -> job.of(ask).accept(dataScan(self, told)));
    } else {
      throw new AssertionError("not simulated: " + query);
    }
  }

  private static List<NoLeaderAdvice.Voter> dataScan(
      NodeIdentity self, Map<ManagerAddress, EpochStatus> told) {
    return self.managers().stream()
        .map(one ->
            told.containsKey(one)
                ? NoLeaderAdvice.Voter.of(
                    one.nodeId(), one.addr(), told.get(one), self.epoch(), self.foreignEpochs())
                : NoLeaderAdvice.Voter.of(one.nodeId(), one.addr(), Condition.OFF))
        .toList();
  }
}
