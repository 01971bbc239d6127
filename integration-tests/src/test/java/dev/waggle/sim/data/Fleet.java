package dev.waggle.sim.data;

import dev.waggle.manager.core.commands.image.ImageCommands;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.sim.agent.SimAgent;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.data.Machine.Membership;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The machines, of which one is the manager, and what an operator does to their membership. */
final class Fleet implements NodeDisks {
  private static final int MAX_MACHINES = 6;
  static final long AWAITED_AFTER_RESTORE = Duration.ofMinutes(5).toMillis();

  private final Simulation world;
  private final Operator operator;
  private final Dice dice;
  private final Set<Situation> reached;
  private final List<Machine> machines = new ArrayList<>();
  private Machine manager;
  private int names;
  private boolean hasGoneBack;

  Fleet(Operator operator, Set<Situation> reached) {
    this.world = operator.world();
    this.operator = operator;
    this.dice = world.workDice();
    this.reached = reached;
    manager = add(world.swarm().init(nextName()));
    manager.set(Membership.IN);
    for (int i = 0; i < 2; i++) {
      add(world.swarm().join(nextName(), Role.WORKER)).set(Membership.IN);
    }
    awaitSessions();
  }

  private String nextName() {
    return "host" + ++names;
  }

  private Machine add(SimHost host) {
    machines.add(new Machine(host));
    return machines.getLast();
  }

  List<Machine> machines() {
    return machines;
  }

  List<Machine> all(Membership membership) {
    return machines.stream().filter(machine -> machine.is(membership)).toList();
  }

  Machine named(String name) {
    return machines.stream()
        .filter(one -> one.host().name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  Machine manager() {
    return manager;
  }

  /** Whether the swarm was restored or replaced. */
  boolean hasGoneBack() {
    return hasGoneBack;
  }

  /** The host of this node, if the manager reaches it and its engine answers. */
  Optional<SimHost> reach(Node node) {
    return world
        .hostOf(node.id())
        .filter(host -> world.network().connects(manager.host(), host))
        .filter(host -> host.agent().filter(SimAgent::hasSession).isPresent());
  }

  @Override
  public Inventory ask(Collection<Node> nodes, DataQuery query) {
    Map<NodeId, DataReport> reports = new TreeMap<>();
    Map<NodeId, String> silent = new TreeMap<>();
    for (Node node : nodes) {
      reach(node)
          .flatMap(host -> host.engine().report(query))
          .ifPresentOrElse(
              report -> reports.put(node.id(), report),
              () -> silent.put(node.id(), "does not answer"));
    }
    return new Inventory(reports, silent);
  }

  // --- one machine

  /** {@code docker swarm leave --force}. */
  void leave(Machine machine) {
    SimHost host = machine.host();
    machine.set(Membership.OUT);
    world.passUntil(
        Budgets.SESSION + 2 * SimEngine.SLOW_STOP_TAKES,
        () -> {
          if (host.dataDirectory().identity().isEmpty()) {
            return host.containers().running().stream().noneMatch(host.containers()::isOwn);
          }
          if (host.node().filter(node -> node.unanswered().isEmpty()).isPresent()) {
            host.request(new NodeRequest.Leave(true));
          }
          return false;
        });
    wipe(machine);
  }

  /** Empties the node's data directory. Its containers run on, and the swarm hears nothing. */
  void wipe(Machine machine) {
    wipe(machine, machine.host().name());
  }

  private void wipe(Machine machine, String name) {
    world.trace().line("operator", "empties the data directory of " + machine + ", now " + name);
    machine.become(world.swarm().wipe(machine.host(), name));
  }

  void makeUnreachable(Machine machine) {
    machine.set(Membership.UNREACHABLE);
    if (dice.chance(0.5)) {
      world.trouble().powerOff(machine.host());
    } else {
      world.trouble().cutOff(machine.host());
    }
  }

  /** Brings the machine back as the node that it was, if possible, and else lets it join. */
  void bringBack(Machine machine) {
    if (machine.is(Membership.UNREACHABLE)) {
      world.trouble().plugIn(machine.host());
      if (!machine.host().isPowered()) {
        machine.host().powerOn();
      }
      if (machine.isNodeOf(world.state())) {
        machine.set(Membership.IN);
        reached.add(Situation.CAME_BACK);
        return;
      }
      leave(machine);
    }
    world.trace().line("operator", "lets " + machine + " join");
    world.swarm().admit(machine.host(), Role.WORKER);
    machine.set(Membership.IN);
    reached.add(Situation.JOINED);
  }

  /** A machine with an empty disk joins under the host name of one that is out. */
  void reuseName(Machine former) {
    if (machines.size() < MAX_MACHINES) {
      String name = former.host().name();
      wipe(former, nextName());
      bringBack(add(world.swarm().machine(name)));
      reached.add(Situation.HOST_NAME_REUSED);
    }
  }

  /** The listed nodes that no working machine is. */
  List<NodeId> absentNodes() {
    return world
        .state()
        .nodes()
        .keys()
        .filter(id -> all(Membership.IN).stream().noneMatch(one -> one.host().id().equals(id)))
        .toList();
  }

  /** {@code docker node rm}, once the node is no longer Ready. Returns the refusal. */
  Optional<Rejection> remove(NodeId node, boolean force) {
    if (force || world.has(Bug.PINS_NOT_KEPT)) {
      operator.achieve(
          "node rm --force " + node,
          state -> !state.nodes().contains(node),
          _ -> NodeCommands.remove(node.value(), true));
      return Optional.empty();
    }
    world.passUntil(
        2 * Budgets.OTHER_EPOCH,
        () ->
            world
                .state()
                .nodes()
                .get(node)
                .filter(it -> it.status().state() == NodeState.READY)
                .isEmpty());
    return operator.call("node rm " + node, NodeCommands.remove(node.value(), false)).refusal();
  }

  // --- the whole swarm

  /** The manager loses its data. The backup is restored on the same machine, or on another. */
  void restore(ClusterState backup, Instant takenAt, Runnable opened) {
    hasGoneBack = true;
    if (dice.chance(0.5) && (!all(Membership.OUT).isEmpty() || machines.size() < MAX_MACHINES)) {
      Machine lost = manager;
      manager =
          all(Membership.OUT).stream()
              .findFirst()
              .orElseGet(() -> add(world.swarm().machine(nextName())));
      wipe(lost);
      reached.add(Situation.RESTORED_ELSEWHERE);
    } else {
      manager.become(world.swarm().reinstall(manager.host()));
      reached.add(Situation.RESTORED_IN_PLACE);
    }
    SimHost host = manager.host();
    world.pass(dice.between(2_000, 20_000));
    world
        .trace()
        .line("operator", "restores the state of " + backup.appliedIndex() + " on " + host);
    host.request(world.swarm().restoreOn(host, backup, takenAt));
    world.await(
        "restored log",
        Budgets.SESSION,
        () -> host.manager().filter(one -> one.appliedIndex() > 0).isPresent());
    world.goesOnWith(host.manager().orElseThrow());
    manager.set(Membership.IN);
    opened.run();
    all(Membership.IN).stream().filter(one -> !one.isNodeOf(world.state())).forEach(this::leave);
    for (StoredImage image : backup.images()) {
      operator.achieve(
          "copies " + image.key(),
          state -> state.images().get(image.key()).filter(it -> it.holders().isEmpty()).isEmpty(),
          _ -> ImageCommands.setHolder(image.key(), host.id(), true));
    }
    if (dice.chance(0.5)) {
      absentNodes().forEach(node -> remove(node, false));
      awaitSessions();
    }
  }

  /** The swarm is lost, and has no backup. Most machines join a new one, with their containers. */
  void startAnew(Runnable opened) {
    hasGoneBack = true;
    List<Machine> nodes = all(Membership.IN);
    nodes.forEach(this::wipe);
    world.swarm().initAnew(manager.host());
    manager.set(Membership.IN);
    opened.run();
    nodes.stream().filter(one -> one != manager && dice.chance(0.8)).forEach(this::bringBack);
    reached.add(Situation.NEW_SWARM);
  }

  void awaitSessions() {
    world.await(
        "sessions of " + all(Membership.IN),
        AWAITED_AFTER_RESTORE + 2 * Budgets.OTHER_EPOCH,
        () ->
            world
                .leader()
                .filter(leader ->
                    all(Membership.IN).stream()
                        .allMatch(one -> leader.connected().contains(one.host().id())))
                .isPresent());
  }
}
