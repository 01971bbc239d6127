package dev.waggle.sim.lifecycle;

import dev.waggle.manager.core.membership.lifecycle.NodeAction;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Close;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.ConnectManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.FollowAutolock;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.GreetAsJoining;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.GreetAsLocked;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.LogStart;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Mark;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenClusterPort;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StartLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StopLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.WriteLog;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.sim.lifecycle.SimDataDirectory.StoredLog;
import dev.waggle.sim.manager.SimLog;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.Optional;

/** Performs lifecycle actions. Each may fail, and the process may be killed after it. */
public final class SimActions {
  /** How long a learner waits for the first response on the Raft port. */
  private static final long UNANSWERED = 8_000;

  private final Simulation world;
  private final SimHost host;
  private boolean listens;
  private boolean greetsAsLocked;

  SimActions(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
  }

  /** Whether the cluster port is open. */
  public boolean listens() {
    return listens;
  }

  public boolean greetsAsLocked() {
    return greetsAsLocked;
  }

  void perform(NodeAction action, SimNode.Job job) {
    if (action instanceof Mark
        || action instanceof FollowAutolock
        || action instanceof ConnectManagers
        || action instanceof GreetAsJoining) {
      job.completed(true);
    } else if (action instanceof GreetAsLocked) {
      greetsAsLocked = true;
      job.completed(true);
    } else if (action instanceof StartLog start && findsNobody(start)) {
      host.later(UNANSWERED, () -> job.failed(new RaftStartException("no manager answers")));
    } else {
      long takes = world.nodeDice().between(1, action instanceof StartLog ? 100 : 10);
      host.later(takes, () -> finish(action, job));
    }
  }

  private void finish(NodeAction action, SimNode.Job job) {
    String name = action.getClass().getSimpleName();
    try {
      boolean closes = action instanceof Close || action instanceof StopLog;
      if (!closes && world.faults().strikes(Fault.ACTION_FAILED)) {
        throw new IllegalStateException(name + " has failed");
      }
      change(action);
    } catch (RuntimeException e) {
      job.failed(e);
      return;
    }
    world.trace().line(host.name(), "does " + name);
    if (world.faults().strikes(Fault.KILLED_AFTER_ACTION)) {
      host.restartProcess();
    } else {
      job.completed(true);
      host.followMembership();
    }
  }

  private void change(NodeAction action) {
    if (action instanceof OpenClusterPort open) {
      listens = true;
      if (open.identity().stage() == Stage.FORCING) {
        world.goesOnWith(host.manager().orElseThrow());
      }
    } else if (action instanceof Close) {
      listens = false;
      greetsAsLocked = false;
      host.closeManager();
    } else if (action instanceof StopLog) {
      host.closeManager();
    } else if (action instanceof StartLog start) {
      startLog(start.identity(), start.how());
    } else if (action instanceof WriteLog write) {
      SimLog log = world.logOf(host.dataDirectory().identity().orElseThrow().epoch());
      log.beginWith(write.state());
      found(log, write.state());
    } else {
      world.lifecycle().changes(host, action);
      host.dataDirectory().change(action);
    }
  }

  private boolean findsNobody(StartLog start) {
    RaftMembership raftMembership = start.identity().raftMember().orElseThrow();
    SimLog log = world.logOf(start.identity().epoch());
    return !raftMembership.includesSelf()
        && raftMembership.voters().stream()
            .flatMap(voter -> world.hostAt(voter.addr()).stream())
            .noneMatch(other -> other != host && log.lets(other, host));
  }

  private void startLog(NodeIdentity self, LogStart how) {
    Optional<StoredLog> stored = host.dataDirectory().log();
    boolean mayBeEmpty =
        how == LogStart.EXISTING_OR_EMPTY
            || (how == LogStart.EXISTING && world.has(Bug.MISSING_LOG_TAKEN_FOR_NEW));
    if (stored.map(StoredLog::isDamaged).orElse(!mayBeEmpty)) {
      throw new DamagedLogException(
          "the Raft log is " + (stored.isEmpty() ? "missing" : "damaged"));
    }
    if (stored.isEmpty()
        && self.stage() == Stage.ISSUED
        && self.epoch().count() > 1
        && self.raftMember().orElseThrow().isAlone()) {
      world.discardLog(self.epoch()); // from an unfinished restore, which acknowledged nothing
    }
    SimLog log = world.logOf(self.epoch());
    if (stored.isEmpty() && log.size() == 0) {
      found(log, ClusterState.empty());
    } else if (stored.isEmpty()) {
      host.dataDirectory().keep(new StoredLog(log, ClusterState.empty()));
    } else if (how == LogStart.FORCED && stored.get().of() != log) {
      log.beginWith(stored.get().of(), stored.get().applied().appliedIndex());
      found(log, stored.get().applied());
    }
    host.startManager(log);
  }

  private void found(SimLog log, ClusterState state) {
    host.dataDirectory().keep(new StoredLog(log, state));
    log.group().addVoter(host);
  }
}
