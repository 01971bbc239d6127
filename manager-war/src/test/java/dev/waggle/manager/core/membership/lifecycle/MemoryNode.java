package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Close;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.CopyLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.DropLogCopy;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.GreetAsJoining;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenClusterPort;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.PutLogBack;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRenewed;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRole;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SetLogAside;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StartLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StopLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Wipe;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AddressCheck;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentHoldsAnything;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AskToJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.CheckDisk;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Epochs;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.JoinVoters;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LeaveVoters;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LockedManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.MachineAddresses;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextKey;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.PollManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReportAddresses;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.SigningRequest;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Submit;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TryCertificate;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node's disk, port, log and clocks in memory, among managers that agree to everything. */
public final class MemoryNode implements NodeFacts {
  private volatile Optional<NodeIdentity> identity;
  private volatile Optional<PendingJoin> join = Optional.empty();
  private volatile Optional<OpenLog> log = Optional.empty();
  long nanos;
  Instant now = Instant.parse("2026-12-20T12:00:00Z");
  NodeCredentials credentials = Members.credentials(now, Members.LIFETIME, Members.ROOT);
  Optional<NodeIdentity> logCopy = Optional.empty();
  boolean portOpen;
  boolean logDamaged;
  boolean elected = true;
  ClusterState state = Clusters.clusterWith(Clusters.cluster());
  Optional<String> logFailure = Optional.empty();

  public MemoryNode(Optional<NodeIdentity> identity) {
    this.identity = identity;
  }

  public void perform(NodeAction action) {
    if (action instanceof SaveJoin save) {
      join = Optional.of(save.join());
    } else if (action instanceof Install install) {
      store(install.identity(), install.credentials());
    } else if (action instanceof Save save) {
      identity = Optional.of(save.identity());
    } else if (action instanceof SaveRenewed save) {
      store(save.identity(), save.credentials());
    } else if (action instanceof SaveRole save) {
      store(save.identity(), save.credentials());
    } else if (action instanceof Wipe) {
      identity = Optional.empty();
      join = Optional.empty();
    } else if (action instanceof OpenClusterPort || action instanceof GreetAsJoining) {
      portOpen = true;
    } else if (action instanceof Close) {
      portOpen = false;
      log = Optional.empty();
    } else {
      changeLog(action);
    }
  }

  private void store(NodeIdentity self, NodeCredentials next) {
    identity = Optional.of(self);
    credentials = next;
    join = Optional.empty();
  }

  private void changeLog(NodeAction action) {
    if (action instanceof StartLog start) {
      if (logDamaged) {
        throw new DamagedLogException("entry 6 is damaged", new IOException());
      }
      log = Optional.of(new MemoryLog(this, start.identity().raftMember().orElseThrow()));
    } else if (action instanceof StopLog) {
      log = Optional.empty();
    } else if (action instanceof SetLogAside) {
      logDamaged = false;
    } else if (action instanceof CopyLog copy) {
      logCopy = Optional.of(copy.identity());
    } else if (action instanceof PutLogBack) {
      identity = logCopy.or(() -> identity);
      logCopy = Optional.empty();
    } else if (action instanceof DropLogCopy) {
      logCopy = Optional.empty();
    }
  }

  /** Returns the default answer: nothing has changed, and no certificate or id is granted. */
  public Object answer(NodeQuery<?> query) {
    if (query instanceof ReadCertificate) {
      return Members.validity(credentials);
    } else if (query instanceof MachineAddresses ask) {
      return new AddressCheck(ask.self().listeners(), false);
    } else if (query instanceof AskToJoin) {
      return new JoinAnswer.Unanswered("not now", false);
    } else if (query instanceof NextKey) {
      return new SigningRequest("key", "request");
    } else if (query instanceof ReadAgentReport) {
      return new AgentReport(
          Optional.empty(), List.of(), Optional.empty(), List.of(), false, false);
    } else if (query instanceof Epochs || query instanceof LockedManagers) {
      return Map.of();
    } else if (query instanceof PollManagers) {
      return List.of();
    } else if (query instanceof CheckDisk || query instanceof AgentHoldsAnything) {
      return false;
    }
    boolean agreed =
        query instanceof JoinVoters
            || query instanceof LeaveVoters
            || query instanceof Submit
            || query instanceof ReportAddresses
            || query instanceof TryCertificate;
    return agreed ? true : Optional.empty();
  }

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public Instant wallClock() {
    return now;
  }

  @Override
  public double random() {
    return 0.5;
  }

  @Override
  public Epoch freshEpoch(long count) {
    return new Epoch(count, "fresh");
  }

  @Override
  public String directory() {
    return "/data";
  }

  @Override
  public Optional<NodeIdentity> identity() {
    return identity;
  }

  @Override
  public Optional<String> identityLost() {
    return Optional.empty();
  }

  @Override
  public Optional<PendingJoin> pendingJoin() {
    return join;
  }

  @Override
  public boolean isLocked() {
    return false;
  }

  @Override
  public Optional<OpenLog> log() {
    return log;
  }
}
