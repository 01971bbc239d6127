package dev.waggle.sim.world;

import dev.waggle.manager.core.membership.backup.RestoredState;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.manager.core.membership.cluster.NewNode;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Inactive;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Worker;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.manager.core.membership.lifecycle.PendingJoin;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.JoinTokens;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.sim.lifecycle.SimAdmission;
import dev.waggle.sim.lifecycle.SimNode;
import dev.waggle.sim.manager.SimLog;
import dev.waggle.sim.manager.SimManager;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Membership operations on simulated machines: init, join, restore and force-new-cluster. */
public final class SimSwarm {
  public static final NodeRequest FORCE = new NodeRequest.Force(Optional.empty(), Optional.empty());

  private static final long ASK_AGAIN = 100;
  private static final long TIMEOUT = 10 * Budgets.SESSION;

  private final Simulation world;

  SimSwarm(Simulation world) {
    this.world = world;
  }

  /** Adds a running machine that is in no swarm. */
  public SimHost machine(String name) {
    SimHost host = new SimHost(world, name, new NodeId(world.idDice().id()));
    world.add(host);
    return host;
  }

  /** {@code swarm init}. */
  public SimHost init(String name) {
    return init(machine(name), world.log().epoch());
  }

  /** {@code swarm init} in place of a lost swarm, whose managers must be gone. */
  public void initAnew(SimHost first) {
    init(first, new Epoch(1, world.idDice().id()));
    world.goesOnWith(first.manager().orElseThrow());
  }

  private SimHost init(SimHost first, Epoch epoch) {
    NewCluster founded =
        new NewCluster(
            new ClusterId(world.idDice().id()),
            Optional.empty(),
            NewCluster.Addresses.DEFAULT,
            new NewCluster.Authority(
                "key",
                "certificate",
                TlsInfo.EMPTY,
                new JoinTokens("SWMTKN-1-a-b", "SWMTKN-1-a-c")),
            joining(first, Role.MANAGER));
    Install install = founder(first, founded.id(), epoch, RaftMembership.raftId(first.id(), 1));
    achieve(
        first,
        () ->
            new NodeRequest.CreateSwarm(
                install, Optional.empty(), List.of(ClusterCommands.create(founded))),
        () -> true);
    return first;
  }

  /** A new installation on that machine, for a restore that takes its node's place. */
  public SimHost reinstall(SimHost former) {
    SimHost fresh = new SimHost(world, former.name(), former.id());
    former.becomes(fresh);
    world.forget(former);
    world.add(fresh);
    return fresh;
  }

  /** {@code waggle restore}, after its check of the old swarm. */
  public NodeRequest restoreOn(SimHost host, ClusterState backup) {
    return restoreOn(host, backup, world.wallClock());
  }

  /** Copies of pinned data that were created after {@code takenAt} count as newer. */
  public NodeRequest restoreOn(SimHost host, ClusterState backup, Instant takenAt) {
    RestoredState restored = new RestoredState(backup, takenAt);
    Epoch epoch = new Epoch(restored.epoch(List.of(), world.wallClock()), world.idDice().id());
    ClusterState state =
        restored.withManager(
            joining(host, Role.MANAGER),
            epoch.count(),
            Set.of(),
            SimManager.context(world, host, backup.clusterMillis()));
    if (world.has(Bug.RESTORE_CATCHES_UP)) {
      Draft draft = new Draft(state);
      backup.services().forEach(draft::put);
      state = draft.state();
    }
    String raftId = Operator.node(state, host).bookkeeping().raftId().orElseThrow();
    return new NodeRequest.CreateSwarm(
        founder(host, state.cluster().orElseThrow().id(), epoch, raftId),
        Optional.of(state),
        List.of());
  }

  private Install founder(SimHost host, ClusterId swarm, Epoch epoch, String raftId) {
    RaftMembership alone =
        new RaftMembership(
            raftId, List.of(new RaftMembership.Voter(raftId, host.listeners().raft())));
    NodeIdentity identity =
        new NodeIdentity(
            NodeIdentity.FORMAT,
            host.id(),
            swarm,
            Role.MANAGER,
            Stage.ISSUED,
            epoch,
            List.of(host.address()),
            Optional.of(alone),
            host.listeners(),
            NodeIdentity.DiskIdentity.NONE);
    return new Install(identity, SimAdmission.sign(world, host), LockSetting.NONE);
  }

  /** Asks the node, again after a refusal or a kill, until it works and the condition holds. */
  private void achieve(SimHost host, Supplier<NodeRequest> request, BooleanSupplier done) {
    long end = world.now() + TIMEOUT;
    while (!(done.getAsBoolean() && works(host))) {
      world.invariants().require(world.now() < end, host + " does not do as it is asked");
      if (!host.isPaused()
          && host.node()
              .filter(node ->
                  node.unanswered().isEmpty() && (works(host) || node.state() instanceof Inactive))
              .isPresent()) {
        host.request(request.get());
      }
      world.pass(ASK_AGAIN);
    }
  }

  private static boolean works(SimHost host) {
    return host.node()
        .map(SimNode::state)
        .filter(state -> state instanceof Worker || state instanceof Manager)
        .isPresent();
  }

  /** {@code swarm join}. */
  public SimHost join(String name, Role role) {
    SimHost host = machine(name);
    admit(host, role);
    return host;
  }

  /** Joins these workers concurrently. */
  public List<SimHost> joinAll(List<String> names) {
    List<SimHost> hosts = names.stream().map(this::machine).toList();
    hosts.forEach(host -> host.request(joinAt(world.voters().getFirst(), Role.WORKER)));
    hosts.forEach(host -> admit(host, Role.WORKER));
    return hosts;
  }

  /** {@code swarm join} of a machine that is in no swarm. */
  public void admit(SimHost host, Role role) {
    achieve(
        host,
        () -> joinAt(world.log().leader().orElse(world.voters().getFirst()), role),
        () -> true);
  }

  /** Returns a join request. A simulated token is just the role's name. */
  public static NodeRequest joinAt(SimHost manager, Role role) {
    return new NodeRequest.Join(
        new PendingJoin(
            manager.address().addr(),
            role.name(),
            "key",
            "request",
            "0.0.0.0:2377",
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
  }

  public static NewNode joining(SimHost host, Role role) {
    return new NewNode(
        host.id(),
        role,
        Availability.ACTIVE,
        "certificate of " + host.name(),
        NodeDescription.EMPTY,
        host.name() + ":2377",
        role == Role.MANAGER ? Optional.of(host.name() + ":2378") : Optional.empty());
  }

  /** Powers off all managers and restarts them with the log of a backup. */
  public void restore(SimLog.Backup backup) {
    List<SimHost> managers = world.voters();
    managers.forEach(SimHost::powerOff);
    world.log().restore(backup);
    managers.forEach(
        manager -> manager.dataDirectory().log().orElseThrow().keep(ClusterState.empty()));
    world.invariants().restored();
    managers.forEach(SimHost::powerOn);
  }

  /** Runs {@code swarm init --force-new-cluster} on a running manager. */
  public void forceNewCluster(SimHost survivor) {
    world.faults().happened(Fault.SWARM_FORCED);
    SimLog before = world.log();
    achieve(survivor, () -> FORCE, () -> world.log() != before);
  }

  /** A machine with a copy of the host's data directory, and an engine of its own. */
  public SimHost copyOf(SimHost host) {
    SimHost copy = new SimHost(world, host.name() + "-copy", host.id(), host.disk().copy());
    copy.dataDirectory()
        .store(
            host.dataDirectory().identity().orElseThrow().withListeners(copy.listeners()),
            host.dataDirectory().credentials().orElseThrow());
    world.add(copy);
    return copy;
  }

  /** Rejoins a machine as a new node with its old name and engine, but no data directory. */
  public SimHost rejoinWithoutData(SimHost former, Role role) {
    SimHost reborn = wipe(former, former.name());
    admit(reborn, role);
    return reborn;
  }

  /** Empties the machine's data directory, and gives it this host name. Containers run on. */
  public SimHost wipe(SimHost former, String name) {
    SimHost reborn = machine(name);
    former.becomes(reborn);
    return reborn;
  }
}
