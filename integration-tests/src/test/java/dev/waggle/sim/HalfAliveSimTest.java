package dev.waggle.sim;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.NetworkFixtures;
import dev.waggle.testing.SeedShare;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Machines that answer while their nodes do not serve, on a network that is nearly full. */
class HalfAliveSimTest {
  private static final long GRACE = Cluster.Settings.DEFAULT.grace().toMillis();

  /** Three managers and a worker, each with a task of app. The network has room for seven more. */
  static Workload begun(long seed, Bug... planted) {
    Workload work = new Workload(new Simulation(seed, planted));
    work.begin(1, 0);
    Simulation world = Scenarios.world(work);
    world.beginNetworks();
    world.pass(Budgets.SESSION);
    work.operator()
        .achieve(
            "network",
            state -> state.networks().stream().anyMatch(one -> one.name().equals("net")),
            _ -> NetworkCommands.create(overlay("net", "10.9.0.0/28")));
    work.operator().create(publishing(on("app", 4, "net"), 8080, 80));
    work.operator().awaitRunning("app", 4, Budgets.ATTEMPTS);
    world.pass(1_000);
    return work;
  }

  private static Task taskOn(Simulation world, SimHost host) {
    return world.state().tasksOn(host.id()).getFirst();
  }

  static void awaitBalanced(Simulation world, Task task, int addresses, long budget) {
    world.await(
        "balancers with " + addresses + " addresses of " + task.id(),
        budget,
        () ->
            world.hosts().stream()
                .filter(host -> host.agent().isPresent())
                .allMatch(host -> host.kernel().balancedTo(task).size() == addresses));
  }

  @Test
  void the_tasks_of_a_crashed_engine_leave_all_balancers_and_are_replaced() {
    Workload work = begun(1);
    Simulation world = Scenarios.world(work);
    SimHost victim = work.workers().getFirst();
    Task task = taskOn(world, victim);
    awaitBalanced(world, task, 2, 0);

    world.trouble().stopEngine(victim, 2 * GRACE);
    awaitBalanced(world, task, 0, 2_000);
    awaitBalanced(world, task, 2, 2 * GRACE + 3_000);

    world.trouble().restartEngine(victim, 3 * GRACE);
    awaitBalanced(world, task, 0, 2_000);
    work.operator().awaitNodes(GRACE + 2_000, NodeState.DOWN, victim);
    work.operator().awaitNodes(2 * GRACE + 3_000, NodeState.READY, victim);
    work.operator().awaitRunning("app", 4, Budgets.ATTEMPTS);
  }

  @Test
  void a_broken_network_takes_a_task_out_of_its_balancers_alone() {
    Workload work = begun(2);
    Simulation world = Scenarios.world(work);
    SimHost victim = work.workers().getFirst();
    Task task = taskOn(world, victim);

    victim.kernel().broken().add(task.attachmentsOrEmpty().get(1).network().id());
    world.pass(2_000);

    assertThat(work.managers().getFirst().kernel().balancedTo(task))
        .containsExactly(Ipv4.withoutLength(NetworkFixtures.addresses(task).getFirst()));
  }

  @Test
  void a_locked_manager_s_task_leaves_the_balancers_and_is_replaced_once_it_has_missed_a_change() {
    Workload work = begun(3);
    Simulation world = Scenarios.world(work);
    SimHost victim = work.managers().getFirst();
    Task task = taskOn(world, victim);

    victim.lock();
    awaitBalanced(world, task, 0, Budgets.SESSION + 5_000);
    world.pass(2 * GRACE);
    work.operator().create(on("db", 1, "net"));
    world.pass(9 * GRACE);
    assertThat(taskOn(world, victim).desiredState()).isEqualTo(TaskState.RUNNING);
    work.operator().awaitNodes(2 * GRACE, NodeState.DOWN, victim);
  }

  @Test
  @Tag(SeedShare.TAG)
  void no_balancer_and_no_name_leads_to_another_service_whoever_is_away() {
    Seeds.tryShare(16, seed -> takeTurns(begun(seed)));
  }

  @Test
  void that_needs_agents_that_follow_their_table() {
    Workload work = begun(1, Bug.TABLE_CONFIRMED_NOT_APPLIED);

    assertThatThrownBy(() -> takeTurns(work)).hasMessageContaining("which belongs to");
  }

  /** Two services take turns using all free addresses while one node is unavailable. */
  private static void takeTurns(Workload work) {
    Simulation world = Scenarios.world(work);
    Operator operator = work.operator();
    Dice dice = world.workDice();
    operator.create(on("s0", 7, "net"));
    operator.create(on("s1", 0, "net"));
    world.faults().everything();
    for (int i = 0; i < 4; i++) {
      world.pass(dice.between(2_000, 10_000));
      SimHost victim = dice.oneOf(world.hosts());
      operator.scale("s" + (i + 1) % 2, 7);
      boolean goesFirst = dice.chance(0.5);
      if (!goesFirst) {
        operator.scale("s" + i % 2, 0);
        world.pass(dice.between(0, 1_500));
      }
      Runnable back = away(world, victim);
      operator.scale("s" + i % 2, 0);
      world.pass(dice.between(1_000, 45_000));
      back.run();
      world.pass(Budgets.SESSION);
    }
    work.heal();
    // Eleven tasks compete for ten addresses, and the pending one may belong to "app".
    operator.scale("s0", 4);
    operator.awaitRunning("app", 4, Budgets.DOWN + Budgets.STUCK + Budgets.ATTEMPTS);
    operator.awaitRunning("s0", 4, Budgets.STUCK + Budgets.ATTEMPTS);
  }

  /** Takes the host down in a random way, and returns the action that restores it. */
  private static Runnable away(Simulation world, SimHost victim) {
    switch ((int) world.workDice().between(0, 3)) {
      case 0 -> victim.killProcess();
      case 1 -> {
        victim.lock();
        return victim::unlock;
      }
      case 2 -> {
        world.trouble().cutOff(victim);
        return () -> world.trouble().plugIn(victim);
      }
      default -> {
        world.trouble().powerOff(victim);
        return victim::powerOn;
      }
    }
    return () -> {
      if (!victim.isUp()) {
        victim.launch(SimHost.RESTART_TAKES);
      }
    };
  }
}
