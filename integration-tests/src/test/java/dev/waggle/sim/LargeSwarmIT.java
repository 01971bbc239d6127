package dev.waggle.sim;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.agents.nettable.SwarmThrottle;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.agent.StatedTables;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Swarms so large that the leader paces its work. They take minutes: {@code make suite
 * NAME=large-sim}.
 */
class LargeSwarmIT {
  private static final int NODES = Integer.getInteger("waggle.sim.nodes", 5_000);
  private static final int TASKS = 20 * NODES;
  private static final int REPLICAS = 100;
  private static final int AT_ONCE = 100;

  private long cpuNanos;

  /** Runs without networks: 5,000 simulated kernels with full tables exceed any test machine. */
  @Test
  void five_thousand_nodes_run_a_hundred_thousand_tasks_and_lose_a_leader_and_a_rack() {
    Simulation world = new Simulation(1);
    world.beginLarge();
    Workload work = new Workload(world);
    work.begin(0, 0);
    for (int first = 3; first < NODES; first += AT_ONCE) {
      world.swarm().joinAll(names("w", first, Math.min(NODES, first + AT_ONCE)));
    }
    await(world, "all have joined", Budgets.SESSION, () -> sessions(world) == NODES);

    for (int first = 0; first < TASKS / REPLICAS; first += AT_ONCE) {
      create(work.operator(), names("s", first, Math.min(TASKS / REPLICAS, first + AT_ONCE)));
    }
    await(world, "all tasks run", Budgets.ATTEMPTS, () -> running(world).size() == TASKS);

    Set<TaskId> before = running(world);
    SimHost old = world.leader().orElseThrow().host();
    world.trouble().restartProcess(old);
    await(world, "all are back at a new leader", Budgets.SESSION, () -> sessions(world) == NODES);
    world.pass(Budgets.DOWN);
    assertThat(down(world)).isEmpty();
    assertThat(running(world).equals(before)).as("the same tasks run").isTrue();

    List<SimHost> rack = List.copyOf(world.hosts().subList(NODES - NODES / 10, NODES));
    Set<NodeId> dead = rack.stream().map(SimHost::id).collect(Collectors.toSet());
    before.removeIf(id -> dead.contains(world.state().tasks().get(id).flatMap(Task::nodeId).get()));
    rack.forEach(SimHost::powerOff);
    await(
        world,
        "a tenth has died, and its tasks run elsewhere",
        Budgets.DOWN + Budgets.ATTEMPTS,
        () -> down(world).size() >= dead.size() && running(world).size() == TASKS);
    assertThat(down(world)).isEqualTo(dead);
    assertThat(running(world).containsAll(before)).as("all other tasks run on").isTrue();
    world.requireEqualReplicas();
  }

  /** Runs all checks: load balancers must stay correct while tables and acks are rate-limited. */
  @Test
  void a_paced_table_reaches_every_node_while_all_goes_wrong() {
    Seeds.tryAll(3, LargeSwarmIT::withNetworks);
  }

  private static void withNetworks(long seed) {
    Simulation world = new Simulation(seed);
    Workload work = new Workload(world);
    work.begin(2, 1);
    world.swarm().joinAll(names("w", 100, 102 + SwarmThrottle.SMALL_SWARM));
    world.beginNetworks();
    world.pass(Budgets.SESSION);
    Operator operator = work.operator();
    operator.achieve(
        "network",
        state -> state.networks().stream().anyMatch(one -> one.name().equals("full")),
        _ -> NetworkCommands.create(overlay("full", "10.9.0.0/29")));
    world.faults().everything();
    for (int round = 0; round < 4; round++) {
      operator.remove("app" + (round - 1));
      operator.create(publishing(on("app" + round, 4, "full"), 0, 80));
      work.trouble();
    }
    work.healAndSettle();
    operator.awaitRunning("app3", 4, Budgets.STUCK + Budgets.ATTEMPTS);
    StatedTables.await(world);
  }

  private static List<String> names(String prefix, int from, int to) {
    return IntStream.range(from, to).mapToObj(number -> prefix + number).toList();
  }

  private static void create(Operator operator, List<String> names) {
    operator.achieve(
        "create " + names.size(),
        state -> state.serviceNamed(names.getFirst()).isPresent(),
        _ ->
            (draft, context) -> {
              for (String name : names) {
                ServiceCommands.create(Operator.pinging(name, REPLICAS), Optional.empty())
                    .decide(draft, context)
                    .orThrow();
              }
              return Verdict.accepted(names.size());
            });
  }

  /** Polls once a second, since the condition is too costly to check after each event. */
  private void await(Simulation world, String what, long budget, BooleanSupplier holds) {
    long end = world.now() + budget;
    do {
      world.invariants().require(world.now() < end, "not within " + budget + " ms: " + what);
      world.pass(1_000);
    } while (!holds.getAsBoolean());
    long now = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    System.out.printf(
        "%s: at %.1f s of virtual time, after %.0f s of CPU time%n",
        what, world.now() / 1e3, (now - cpuNanos) / 1e9);
    cpuNanos = now;
  }

  private static int sessions(Simulation world) {
    return world.leader().map(leader -> leader.connected().size()).orElse(0);
  }

  private static Set<TaskId> running(Simulation world) {
    return world.state().tasks().stream()
        .filter(task -> task.state() == TaskState.RUNNING && Invariants.wanted(task))
        .map(Task::id)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static Set<NodeId> down(Simulation world) {
    return world.state().nodes().stream()
        .filter(node -> node.status().state() == NodeState.DOWN)
        .map(Node::id)
        .collect(Collectors.toSet());
  }
}
