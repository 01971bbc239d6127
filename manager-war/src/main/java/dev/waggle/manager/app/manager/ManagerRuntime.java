package dev.waggle.manager.app.manager;

import dev.waggle.manager.adapter.raft.JGroupsRaftLog;
import dev.waggle.manager.adapter.raft.RaftConfig;
import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.adapter.raft.disk.LogCipher;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice.Condition;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice.Voter;
import dev.waggle.manager.core.raft.Leadership;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.monitor.LogCondition;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The running parts of a manager: its Raft member, the replicated state and the control loop. They
 * are opened and closed together. A closed instance cannot be reopened.
 */
public final class ManagerRuntime implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ManagerRuntime.class.getName());

  /** Receives this manager's events. Called on the Raft and control threads; must not block. */
  public interface Watcher {
    void leadershipChanged();

    void applied(Applied entry);

    /** Called when the state was replaced by a snapshot. */
    void restored(ClusterState state);

    /** Probes machines from all managers. Results arrive on any thread. */
    void probe(List<ProbeRequest> requests, Consumer<ProbeResult> result);
  }

  private final NodeId self;
  private final Watcher watcher;
  private final ReplicatedState state;
  private final ControlLoop control;
  private final DeferredLog log = new DeferredLog();
  private final RaftGroup group;
  private final RoleManager roles;
  private volatile Leadership leadership = new Leadership.NoLeader();

  /** When the last leader was lost, or else when this manager started. */
  private volatile Instant leaderLostAt = Instant.now();

  private volatile Authors authors = Authors.NONE;
  private volatile List<Voter> polledManagers = List.of();
  private volatile Optional<String> failure = Optional.empty();

  private ManagerRuntime(NodeId self, Watcher watcher, String raftId, GroupOpener opener) {
    this.self = self;
    this.watcher = watcher;
    this.state = new ReplicatedState(new Listener());
    this.control = new ControlLoop(self, log, this::stepDown, new Peers());
    this.group = opener.open(state);
    this.roles = new RoleManager(raftId, new GroupAccess());
    log.setDelegate(new JGroupsRaftLog(group, state.ownEntries(), state::wasVoid));
    control.start();
    roles.start();
  }

  private interface GroupOpener {
    RaftGroup open(ReplicatedState machine);
  }

  /**
   * Opens the log and connects to the other managers; blocks up to some ten seconds.
   *
   * @throws dev.waggle.manager.core.raft.RaftStartException with one line that says what to do
   */
  public static ManagerRuntime open(
      NodeId self, RaftConfig config, LogCipher cipher, Watcher watcher) {
    return new ManagerRuntime(
        self, watcher, config.raftId(), machine -> RaftGroup.open(config, cipher, machine));
  }

  /**
   * Opens the log as the only voter of a new group, dropping all other voters; returns when this
   * manager leads it.
   *
   * @throws dev.waggle.manager.core.raft.RaftStartException with one line that says what to do
   */
  public static ManagerRuntime force(
      NodeId self, RaftConfig config, LogCipher cipher, Watcher watcher) {
    return new ManagerRuntime(
        self,
        watcher,
        config.raftId(),
        machine -> RaftGroup.forceNewCluster(config, cipher, machine));
  }

  RaftGroup group() {
    return group;
  }

  /** Reads only published values, so it never waits for a thread that hangs. */
  LogCondition condition() {
    return new LogCondition(
        group.status(),
        state(),
        control.liveStatuses(),
        Collections.max(List.of(group.sinceLastStep(), control.sinceLastTurn())),
        control.commitTimes(),
        control.failedProposals(),
        group.space());
  }

  /** Returns the voters and the reachable members. */
  LogMembers log() {
    RaftStatus status = group.status();
    return new LogMembers(status.voters(), status.reachable());
  }

  /** Whether this manager lost the last record of its log and has not got it back. */
  boolean hasDamagedLog() {
    return group.status().lost().keySet().stream().anyMatch(id -> nodeOf(id).equals(self));
  }

  /** Stores the managers' last polled conditions. They are cleared when a leader is lost. */
  void setPolledManagers(List<Voter> managers) {
    polledManagers = List.copyOf(managers);
  }

  String whyNoLeader() {
    RaftStatus status = group.status();
    return NoLeaderAdvice.advice(
        status.voters().stream().map(id -> voter(id, status)).toList(), self);
  }

  /**
   * Combines Raft's status, which is newer, with the poll of the managers, which has more detail.
   */
  private Voter voter(String raftId, RaftStatus status) {
    NodeId id = nodeOf(raftId);
    boolean reached = status.reachable().contains(raftId);
    Optional<Voter> fromPoll =
        polledManagers.stream().filter(one -> one.id().equals(id)).findFirst();
    String name = NoLeaderAdvice.name(Optional.of(state()), id, clusterAddress(id));
    Voter found =
        fromPoll
            .filter(one -> !reached || !one.is(Condition.OFF, Condition.LOCKED))
            .orElseGet(() -> Voter.of(id, name, reached ? Condition.UNKNOWN : Condition.OFF));
    return Optional.ofNullable(status.lost().get(raftId)).map(found::withLostRecord).orElse(found);
  }

  /** The managers as this one sees them. */
  RuntimeFacts.Managers managers() {
    RaftStatus status = group.status();
    Optional<NodeId> leader = leader();
    return new RuntimeFacts.Managers(
        self,
        leader,
        leaderLostAt,
        status.voters().stream().map(ManagerRuntime::nodeOf).collect(Collectors.toSet()),
        status.voters().stream()
            .filter(status.reachable()::contains)
            .map(ManagerRuntime::nodeOf)
            .collect(Collectors.toSet()),
        leader.isPresent() ? "" : whyNoLeader());
  }

  /** Why the log has stopped; empty while it runs. */
  Optional<String> failure() {
    return failure;
  }

  /** Who changed each service last. */
  Authors authors() {
    return authors;
  }

  ControlLoop control() {
    return control;
  }

  ClusterState state() {
    return state.state();
  }

  /** Triggers a reconciliation of the Raft voters with the managers in the state. */
  void checkRoles() {
    roles.check();
  }

  /** Whether this node leads and the first entry of its term is applied. */
  boolean leads() {
    return leadership instanceof Leadership.Leading;
  }

  /** Returns whether this manager has reached a leader's commit index since it was opened. */
  boolean hasCaughtUp() {
    return leads() || group.status().caughtUpAt().isPresent();
  }

  Optional<NodeId> leader() {
    if (leads()) {
      return Optional.of(self);
    }
    return leadership instanceof Leadership.Following following
        ? following.leader().map(ManagerRuntime::nodeOf)
        : Optional.empty();
  }

  /** Extracts the node id from a raft id, {@code <node id>.<n>}. */
  static NodeId nodeOf(String raftId) {
    return new NodeId(raftId.substring(0, raftId.lastIndexOf('.')));
  }

  /** Returns whether the manager is a reachable voter that can help elect the next leader. */
  boolean isReachable(NodeId manager) {
    return group.status().reachableVoters().stream().anyMatch(id -> nodeOf(id).equals(manager));
  }

  /** Host and port of a manager's cluster port. */
  Optional<String> clusterAddress(NodeId manager) {
    return state()
        .nodes()
        .get(manager)
        .map(Node::bookkeeping)
        .flatMap(Node.Bookkeeping::clusterAddr);
  }

  private void stepDown(String why) {
    LOG.log(Level.WARNING, "this manager steps down as leader: " + why);
    group.resign();
  }

  /** Hands leadership on, ends the loop, closes the log. */
  @Override
  public void close() {
    roles.close();
    control.close();
    group.close();
  }

  private final class Listener implements ReplicatedState.Listener {
    @Override
    public void applied(Applied entry) {
      authors = authors.after(entry);
      control.onApplied(entry);
      watcher.applied(entry);
    }

    @Override
    public void restored(ClusterState restored) {
      authors = Authors.NONE;
      control.onRestored(restored);
      watcher.restored(restored);
      watcher.leadershipChanged();
    }

    @Override
    public void leadership(Leadership next) {
      if (leader().isPresent()) {
        leaderLostAt = Instant.now();
        polledManagers = List.of();
      }
      if (next instanceof Leadership.Leading leading) {
        LOG.log(Level.INFO, "this manager leads in term " + leading.term());
        control.onLeading(leading.term());
        leadership = next; // set last, so that the control loop learns the term before any request
      } else {
        leadership = next;
        control.onFollowing();
      }
      watcher.leadershipChanged();
    }

    @Override
    public void stopped(String why) {
      LOG.log(Level.ERROR, "this manager's Raft log has stopped: " + why);
      failure = Optional.of(why);
      watcher.leadershipChanged();
    }
  }

  private final class GroupAccess implements RoleManager.Group {
    @Override
    public boolean leads() {
      return ManagerRuntime.this.leads();
    }

    @Override
    public boolean hasCaughtUp() {
      return ManagerRuntime.this.hasCaughtUp();
    }

    @Override
    public ClusterState state() {
      return ManagerRuntime.this.state();
    }

    @Override
    public LogMembers log() {
      return ManagerRuntime.this.log();
    }

    @Override
    public Future<Void> remove(String raftId) {
      return group.removeVoter(raftId);
    }

    @Override
    public Future<Void> resign() {
      return group.resign();
    }

    @Override
    public <R> Future<Verdict<R>> submit(Command<R> command) {
      return control.submit(command, Optional.empty());
    }
  }

  private final class Peers implements ControlLoop.Peers {
    @Override
    public Set<NodeId> reachableByRaft() {
      return group.status().reachable().stream()
          .map(ManagerRuntime::nodeOf)
          .collect(Collectors.toSet());
    }

    @Override
    public List<NodeId> fullDisks() {
      return group.fullDisks().stream().map(ManagerRuntime::nodeOf).toList();
    }

    @Override
    public void probe(List<ProbeRequest> requests, Consumer<ProbeResult> result) {
      watcher.probe(requests, result);
    }
  }
}
