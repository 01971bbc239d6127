package dev.waggle.sim;

import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.sim.lifecycle.SimDataDirectory;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.manager.SimRoles;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.SimSwarm;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * An operator who changes memberships at random and waits for nothing, while machines fail. Half of
 * the steps target the previous step's machine, to catch it in the middle of a change.
 */
final class MembershipWorkload {
  private static final int MAX_HOSTS = 9;

  /** The longest backoff of a node that has failed, and a change of epochs, twice. */
  private static final long HEALS_WITHIN = 2 * (60_000 + Budgets.OTHER_EPOCH);

  private final Simulation world;
  private final Dice dice;
  private final SimRoles roles;
  private ClusterState backup;
  private SimHost last;

  MembershipWorkload(Simulation world) {
    this.world = world;
    this.dice = world.workDice();
    world.beginMembershipChanges(Duration.ofMinutes(dice.chance(0.5) ? 1 : 100_000));
    this.last = world.swarm().init("m1");
    List.of("m2", "m3").forEach(name -> world.swarm().join(name, Role.MANAGER));
    List.of("w1", "w2").forEach(name -> world.swarm().join(name, Role.WORKER));
    new Operator(world).awaitSessions(world.hosts().toArray(SimHost[]::new));
    this.backup = world.state();
    this.roles = new SimRoles(world, dice);
    roles.start();
  }

  void move() {
    last = dice.chance(0.5) ? last : dice.oneOf(world.hosts());
    if (dice.chance(0.6)) {
      order(last);
    } else {
      harm(last);
    }
    world.pass(dice.between(0, dice.oneOf(List.of(50, 500, 3_000, 15_000))));
  }

  private void order(SimHost host) {
    switch ((int) dice.between(0, 11)) {
      case 0, 1 -> add(fresh -> join(fresh, dice.chance(0.7) ? Role.MANAGER : Role.WORKER));
      case 2 -> host.request(new NodeRequest.Leave(dice.chance(0.7)));
      case 3, 4 -> host.request(SimSwarm.FORCE);
      case 5 -> submit(host, "removes", (_, node) -> NodeCommands.remove(node.key(), true));
      case 6 -> restore();
      case 7 -> host.unlock();
      default -> submit(host, "changes the role of", this::otherRole);
    }
  }

  private void harm(SimHost host) {
    switch ((int) dice.between(0, 7)) {
      case 0 -> restart(host, () -> {});
      case 1 -> restart(host, () -> damageLog(host));
      case 2 -> restart(host, () -> loseLog(host));
      case 3 ->
          restart(
              host,
              () -> host.dataDirectory().raftId().ifPresent(_ -> host.dataDirectory().lock()));
      case 4 -> host.pause(dice.between(100, 10_000));
      case 5 -> powerOff(host, dice.between(500, 20_000));
      default -> {
        world.trouble().cutOff(host);
        world.queue().after(dice.between(500, 20_000), () -> world.trouble().plugIn(host));
      }
    }
  }

  private void add(Consumer<SimHost> then) {
    if (world.hosts().size() < MAX_HOSTS) {
      last = world.swarm().machine("n" + world.hosts().size());
      then.accept(last);
    }
  }

  private void join(SimHost fresh, Role role) {
    fresh.request(SimSwarm.joinAt(dice.oneOf(world.voters()), role));
  }

  /** Restores the backup on a new machine that does not find the old swarm, running or not. */
  void restore() {
    add(fresh -> fresh.request(world.swarm().restoreOn(fresh, backup)));
    backup = world.state();
  }

  /** Restores the backup at an existing manager's address, which all agents know. */
  void restoreInPlace() {
    last = world.swarm().reinstall(dice.oneOf(world.voters()));
    last.request(world.swarm().restoreOn(last, backup));
  }

  /** Removes the old managers from the restored swarm, so it admits workers without them. */
  void removeOldManagers() {
    for (SimHost old : world.voters()) {
      last.manager()
          .ifPresent(restored ->
              restored.submit(
                  NodeCommands.remove(old.id().value(), true), Optional.empty(), _ -> {}));
    }
  }

  /** Powers off the managers for longer than the workers wait for them. */
  void outage() {
    long lasts = dice.between(55_000, 100_000);
    world.voters().stream().filter(SimHost::isPowered).forEach(manager -> powerOff(manager, lasts));
  }

  private void submit(SimHost host, String what, BiFunction<SimManager, Node, Command<?>> change) {
    List<SimManager> leaders =
        world.leaders().stream().filter(one -> one.state().nodes().contains(host.id())).toList();
    if (!leaders.isEmpty() && host.dataDirectory().identity().isPresent()) {
      SimManager leader = dice.oneOf(leaders);
      world.trace().line("operator", what + " " + host + " at " + leader.host());
      leader.submit(
          change.apply(leader, Operator.node(leader.state(), host)), Optional.empty(), _ -> {});
    }
  }

  private Command<?> otherRole(SimManager leader, Node node) {
    Role other = node.spec().wantedRole() == Role.MANAGER ? Role.WORKER : Role.MANAGER;
    return NodeCommands.update(
        node.key(),
        node.version().index(),
        node.spec().withRole(other),
        () -> roles.members(leader));
  }

  private void restart(SimHost host, Runnable meanwhile) {
    if (host.isPowered()) {
      host.restartProcess();
    }
    meanwhile.run();
  }

  private void damageLog(SimHost host) {
    world.faults().happened(Fault.LOG_DAMAGED);
    host.dataDirectory().log().ifPresent(SimDataDirectory.StoredLog::damage);
  }

  private void loseLog(SimHost host) {
    world.faults().happened(Fault.LOG_LOST);
    host.dataDirectory().loseLog();
  }

  private void powerOff(SimHost host, long millis) {
    host.powerOff();
    world.queue().after(millis, () -> powerOn(host));
  }

  private static void powerOn(SimHost host) {
    if (!host.isPowered()) {
      host.powerOn();
    }
  }

  /** Starts, reconnects and unlocks all machines, then awaits recovery without other repairs. */
  void healAndSettle() {
    world.trace().line("operator", "heals");
    world.faults().heal();
    world.hosts().forEach(MembershipWorkload::powerOn);
    world.hosts().forEach(world.trouble()::plugIn);
    world.passPauses();
    world.pass(SimHost.RESTART_TAKES);
    world.hosts().stream().filter(host -> host.dataDirectory().isLocked()).forEach(SimHost::unlock);
    world.pass(Budgets.SESSION);
    long end = world.now() + HEALS_WITHIN;
    while (world.lifecycle().unexplained().isPresent() && world.now() < end) {
      world.pass(1_000);
    }
    Optional<String> why = world.lifecycle().unexplained();
    world.invariants().require(why.isEmpty(), why::get);
  }
}
