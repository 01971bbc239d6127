package dev.waggle.sim;

import static dev.waggle.testing.NetworkFixtures.attachable;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.sim.agent.StatedTables;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.NetworkInvariants;
import dev.waggle.testing.SeedShare;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deploys and removes stacks on small networks under all kinds of fault. */
class NetworksSimTest {
  private static final int REPLICAS = 4;

  @Test
  @Tag(SeedShare.TAG)
  void nothing_is_held_twice_meanwhile_and_every_agent_has_its_table_in_the_end() {
    Seeds.tryShare(8, NetworksSimTest::run);
  }

  private static void run(long seed) {
    Workload work = Scenarios.begun(seed);
    Simulation world = Scenarios.world(work);
    Operator operator = work.operator();
    world.beginNetworks();
    world.pass(Budgets.SESSION);
    world.faults().everything();
    for (int i = 0; i < 6; i++) {
      deploy(operator, i % 2);
      createStandaloneContainers(world, "t" + i);
      work.worstTrouble();
      requireDistinctContainers(world);
      requireLeases(world);
      if (world.workDice().chance(0.5)) {
        remove(operator, i % 2);
      }
    }
    work.healAndSettle();
    requireLeases(world);
    world.hosts().forEach(host -> host.standaloneAddresses().clear());
    deploy(operator, 0);
    operator.awaitRunning("app0", REPLICAS, Budgets.STUCK + Budgets.ATTEMPTS);
    StatedTables.await(world);
    remove(operator, 0);
    remove(operator, 1);
    // Ingress has a VNI and a gateway, each node a number and an address there.
    world.await(
        "end of all holdings",
        Budgets.STUCK + Budgets.ATTEMPTS,
        () ->
            NetworkInvariants.held(world.state().objects()).size()
                == 2 + 2 * world.state().nodes().size());
    StatedTables.await(world);
  }

  private static Optional<Network> network(ClusterState state, int stack) {
    return state.networks().stream()
        .filter(network -> network.name().equals("net" + stack))
        .findFirst();
  }

  /** The first stack fills its network, so each successor gets an address that was just in use. */
  private static void deploy(Operator operator, int stack) {
    NetworkSpec spec = stack == 0 ? overlay("net0", "10.9.0.0/29") : attachable(overlay("net1"));
    operator.achieve(
        "network " + stack,
        state -> network(state, stack).isPresent(),
        _ -> NetworkCommands.create(spec));
    operator.create(publishing(on("app" + stack, REPLICAS, "net" + stack), 0, 80));
  }

  private static void remove(Operator operator, int stack) {
    operator.remove("app" + stack);
    operator.achieve(
        "no network " + stack,
        state -> network(state, stack).isEmpty(),
        state -> NetworkCommands.remove(network(state, stack).orElseThrow().key()));
  }

  /** Removes some standalone containers, and schedules new ones during the coming faults. */
  private static void createStandaloneContainers(Simulation world, String round) {
    for (SimHost host : world.hosts()) {
      host.standaloneAddresses().removeIf(_ -> world.workDice().chance(0.3));
      for (int i = 0; i < 3; i++) {
        String ticket = round + host.name() + "x" + i;
        network(world.state(), 1)
            .filter(_ -> host.agent().isPresent())
            .ifPresent(network ->
                host.later(
                    world.workDice().between(0, 5_000),
                    () ->
                        host.agent()
                            .ifPresent(
                                agent -> agent.table().standalone().create(ticket, network.id()))));
      }
    }
  }

  /** A container must keep its lease through crashes, lost messages and leader changes. */
  private static void requireLeases(Simulation world) {
    ClusterState state = world.state();
    for (SimHost host : world.hosts()) {
      for (Node node : state.nodes().get(host.id()).stream().toList()) {
        List<MemberRow.Address> leased =
            node.bookkeeping().network().stream()
                .flatMap(part -> part.leases().stream())
                .map(lease -> MemberRow.Address.of(lease.network(), lease.ip()))
                .toList();
        List<MemberRow.Address> used =
            host.standaloneAddresses().stream()
                .filter(at -> state.networks().contains(at.network()))
                .toList();
        world
            .invariants()
            .require(
                world.log().epochCount() > 1 || leased.containsAll(used),
                host + " uses " + used + " and has leased " + leased);
      }
    }
  }

  /** Reads addresses from the hosts' disks, since a forced new cluster may lose allocations. */
  private static void requireDistinctContainers(Simulation world) {
    List<String> inUse =
        world.hosts().stream()
            .filter(SimHost::isPowered)
            .flatMap(host ->
                host.disk().tasks().stream()
                    .map(LocalTask::assigned)
                    .filter(task -> host.containers().runs(task.id())))
            .flatMap(assigned -> assigned.task().attachmentsOrEmpty().stream())
            .flatMap(on ->
                on.addresses().stream()
                    .map(address -> address + " in " + on.network().driverState()))
            .toList();
    world
        .invariants()
        .require(
            world.log().epochCount() > 1 || Set.copyOf(inUse).size() == inUse.size(),
            "two containers with one address: " + inUse);
  }
}
