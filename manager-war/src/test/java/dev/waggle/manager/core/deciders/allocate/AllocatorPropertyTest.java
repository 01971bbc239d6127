package dev.waggle.manager.core.deciders.allocate;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static dev.waggle.testing.NetworkFixtures.report;
import static dev.waggle.testing.NetworkFixtures.standalone;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.TestContext;
import dev.waggle.manager.core.agents.nettable.WholeTables;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import dev.waggle.testing.NetworkInvariants;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random operations on address pools that get exhausted. {@link NetworkedSwarm} checks for
 * duplicate allocations after each log entry.
 */
class AllocatorPropertyTest {
  private static final NewCluster.Addresses TIGHT =
      new NewCluster.Addresses(Optional.of(List.of("10.0.0.0/25")), 27, 0);
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("waggle.sim.seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_new_leader_finds_nothing_left_to_do_and_in_the_end_all_is_free(long seed) {
    Random random = new Random(seed);
    NetworkedSwarm swarm =
        new NetworkedSwarm(TIGHT, seed % 2 == 0 ? 1 : 50_000).with("n1", "n2", "n3");
    int idle = NetworkInvariants.held(swarm.state().objects()).size();
    for (int i = 1; i <= 150; i++) {
      boolean loses = random.nextInt(25) == 0;
      if (loses) {
        swarm.losesMajorityAfter(random.nextInt(3));
      }
      step(swarm, random);
      if (loses) {
        swarm.newLeader();
        swarm.sendHeartbeats();
      }
      long index;
      do { // freed addresses wait for the nodes' confirmations
        index = swarm.state().appliedIndex();
        swarm.sendHeartbeats();
      } while (index != swarm.state().appliedIndex());
      TestContext now = Clusters.at(swarm.state().clusterMillis());
      assertThat(
              Clusters.decided(new Allocator(), swarm.state(), now).toTransaction(0, 0).changes())
          .as("step %d", i)
          .allMatch(change -> onlyRewords(swarm.state(), change));
      for (String node : NODES) {
        assertThat(WholeTables.undrained(swarm.agent(node).table))
            .as("step %d", i)
            .isEqualTo(WholeTables.of(swarm.state(), Clusters.nodeId(node)));
      }
    }
    NODES.forEach(node -> swarm.reports(node, _ -> report(node)));
    swarm.state().services().forEach(service -> swarm.done(ServiceCommands.remove(service.name())));
    swarm.done(NetworkCommands.prune((_, _) -> true));
    swarm.work();
    swarm.pass(2);
    assertThat(NetworkInvariants.held(swarm.state().objects())).hasSize(idle);
  }

  /** A task that lacks two resources may name either one in its error. */
  private static boolean onlyRewords(ClusterState state, Change change) {
    return change instanceof Change.Put put
        && put.object() instanceof Task task
        && Allocator.awaitsAllocation(task)
        && Allocator.awaitsAllocation(state.tasks().get(task.id()).orElseThrow());
  }

  private static void step(NetworkedSwarm swarm, Random random) {
    String network = "net" + random.nextInt(4);
    String service = "s" + random.nextInt(5);
    String node = NODES.get(random.nextInt(3));
    String subnet = "10.0.0." + 32 * random.nextInt(6) + "/27";
    switch (random.nextInt(15)) {
      case 0, 1 ->
          swarm.submit(
              NetworkCommands.create(
                  (random.nextInt(3) == 0 ? overlay(network, subnet) : overlay(network))
                      .withAttachable(Optional.of(random.nextBoolean()))));
      case 2 -> swarm.submit(NetworkCommands.prune((_, _) -> random.nextBoolean()));
      case 3, 4, 5 -> {
        ServiceSpec plain = on(service, random.nextInt(16), network, "net" + random.nextInt(4));
        ServiceSpec spec =
            random.nextBoolean()
                ? plain
                : publishing(plain, 0, 80, 30_000L + random.nextInt(9), 81);
        swarm.submit(
            swarm.state().serviceNamed(service).isPresent()
                ? swarm.updateTo(spec)
                : ServiceCommands.create(spec, Optional.empty()));
      }
      case 6 -> swarm.submit(ServiceCommands.remove(service));
      case 7 ->
          swarm.state().tasksOn(Clusters.nodeId(node)).stream()
              .skip(random.nextInt(5))
              .findFirst()
              .ifPresent(task -> swarm.observes(task, TaskState.FAILED));
      case 8 ->
          swarm.reports(
              node,
              _ ->
                  report("n" + random.nextInt(3))
                      .withMtu(1_400 + random.nextInt(3))
                      .withUsed(random.nextBoolean() ? List.of(subnet) : List.of()));
      case 9 ->
          swarm.reports(
              node,
              old ->
                  old.withStandaloneContainers(
                      swarm.state().allocations().overlaysOnAllNodes().stream()
                          .filter(_ -> random.nextBoolean())
                          .map(overlay ->
                              standalone(
                                  random.nextInt(9),
                                  overlay.id(),
                                  Ipv4.text(overlay.gateway() + random.nextInt(30))))
                          .toList()));
      case 12, 13, 14 ->
          swarm.reports(node, old -> old.withLeases(claims(swarm.state(), node, random)));
      case 10 -> swarm.pass(random.nextInt(30));
      default -> swarm.work();
    }
  }

  /** Returns claims that keep most of the node's leases, request more, and may return slices. */
  private static Optional<LeaseClaims> claims(ClusterState state, String node, Random random) {
    List<LeaseClaims.Kept> kept =
        state
            .nodes()
            .get(Clusters.nodeId(node))
            .flatMap(one -> one.bookkeeping().network())
            .stream()
            .flatMap(part -> part.leases().stream())
            .filter(_ -> random.nextInt(4) > 0)
            .map(lease -> new LeaseClaims.Kept(lease.network(), List.of(lease.ip())))
            .toList();
    List<LeaseClaims.Request> requests = new ArrayList<>();
    List<NetworkId> returned = new ArrayList<>();
    for (Overlay overlay : state.allocations().overlaysOnAllNodes()) {
      for (int i = random.nextInt(8); i > 0; i--) {
        Optional<String> ip =
            Optional.of(Ipv4.text(overlay.subnet().first() + random.nextInt(34)))
                .filter(_ -> random.nextBoolean());
        requests.add(new LeaseClaims.Request("r" + random.nextInt(999), overlay.id(), ip));
      }
      if (random.nextBoolean()) {
        returned.add(overlay.id());
      }
    }
    return Optional.of(new LeaseClaims(kept, requests, returned))
        .filter(_ -> random.nextInt(6) > 0);
  }

  @Test
  @Tag("long")
  void ten_thousand_services_come_and_go_in_stacks_and_neither_starve_nor_leak() {
    NetworkedSwarm swarm =
        new NetworkedSwarm(new NewCluster.Addresses(TIGHT.pool(), 26, 0), 1).with("n1");
    List<String> idle = NetworkInvariants.held(swarm.state().objects());
    NetworkTable empty = swarm.agent("n1").table;
    List<Command<ServiceId>> deploy =
        IntStream.range(0, 50)
            .mapToObj(i ->
                ServiceCommands.create(
                    publishing(on("s" + i, i < 3 ? 1 : 0, "app"), 0, 80), Optional.empty()))
            .toList();
    List<Command<ServiceId>> remove =
        IntStream.range(0, 50).mapToObj(i -> ServiceCommands.remove("s" + i)).toList();
    for (int i = 0; i < 200; i++) {
      swarm.create(overlay("app"));
      swarm.doneAll(deploy);
      assertThat(swarm.agent("n1").table.members()).hasSize(3);
      assertThat(swarm.agent("n1").table.services()).flatMap(ServiceRow::ports).hasSize(50);
      swarm.doneAll(remove);
      swarm.removeNetwork("app");
      swarm.work();
      swarm.pass(1);
      swarm.agent("n1").tableMessages.clear();
    }
    assertThat(NetworkInvariants.held(swarm.state().objects())).isEqualTo(idle);
    assertThat(swarm.agent("n1").table).isEqualTo(empty);
  }
}
