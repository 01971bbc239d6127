package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Tests the documented guarantees for a single fault on a single machine. Time is virtual, so the
 * documented time limits are asserted.
 */
class PromisesSimTest {
  private static final int RUNS = 8;
  private static final long SHOWN_DOWN = 8_000;
  private static final long MOVED = 10_000;
  private static final long GRACE = 30_000;
  private static final long SILENT = 5_000;
  private static final long HEARTBEAT = 1_000;

  private static Workload quiet(long seed) {
    Workload work = new Workload(new Simulation(seed));
    work.begin(3, 12);
    return work;
  }

  private static Simulation world(Workload work) {
    return work.operator().world();
  }

  private static NodeState stateOf(Simulation world, SimHost host) {
    return Operator.node(world.state(), host).status().state();
  }

  /** Returns the running tasks by host. Any moved or restarted task changes the result. */
  private static Map<String, List<TaskId>> running(Simulation world) {
    Map<String, List<TaskId>> running = new TreeMap<>();
    world.hosts().forEach(host -> running.put(host.name(), host.containers().running()));
    return running;
  }

  private static int runningWithout(Workload work, SimHost gone) {
    Map<String, Integer> spread = work.operator().spread(Workload.SERVICE);
    spread.remove(gone.name());
    return spread.values().stream().mapToInt(Integer::intValue).sum();
  }

  private static SimHost busiest(List<SimHost> hosts) {
    return hosts.stream()
        .max(Comparator.comparingInt(host -> host.containers().running().size()))
        .orElseThrow();
  }

  @Test
  void a_worker_that_loses_power_is_down_in_eight_seconds_and_replaced_in_ten() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          SimHost dead = busiest(work.workers());
          long since = world.now();
          world.trouble().powerOff(dead);
          world.await("Down", SHOWN_DOWN, () -> stateOf(world, dead) == NodeState.DOWN);
          work.operator().awaitRunning(Workload.SERVICE, 12, MOVED - (world.now() - since));
        });
  }

  @Test
  void a_leader_that_loses_power_is_down_in_eight_seconds_and_replaced_in_ten() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          SimHost dead = world.leader().orElseThrow().host();
          long since = world.now();
          world.trouble().powerOff(dead);
          world.await(
              "Down",
              SHOWN_DOWN,
              () -> world.leader().isPresent() && stateOf(world, dead) == NodeState.DOWN);
          work.operator().awaitRunning(Workload.SERVICE, 12, MOVED - (world.now() - since));
        });
  }

  /** The timeout must not restart when the next leader is elected. */
  @Test
  void the_silence_of_a_dead_leader_is_counted_from_when_it_was_last_heard() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          SimHost dead = world.leader().orElseThrow().host();
          world.trouble().powerOff(dead);
          world.await(
              "Down",
              SILENT + HEARTBEAT,
              () -> world.leader().isPresent() && stateOf(world, dead) == NodeState.DOWN);
        });
  }

  @Test
  void a_pause_under_five_seconds_moves_nothing_and_shows_no_node_down() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          Map<String, List<TaskId>> before = running(world);
          for (SimHost host : world.hosts()) {
            world.trouble().pause(host, 4_900);
            staysUp(world, 9_000);
          }
          assertThat(running(world)).isEqualTo(before);
        });
  }

  private static void staysUp(Simulation world, long millis) {
    long end = world.now() + millis;
    while (world.now() < end) {
      world.pass(250);
      world.hosts().forEach(h -> assertThat(stateOf(world, h)).isNotEqualTo(NodeState.DOWN));
    }
  }

  @Test
  void an_agent_that_restarts_finds_its_containers_and_nothing_is_moved() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          Map<String, List<TaskId>> before = running(world);
          for (SimHost host : world.hosts()) {
            world.trouble().restartProcess(host);
            staysUp(world, 12_000);
          }
          assertThat(running(world)).isEqualTo(before);
        });
  }

  @Test
  void a_process_that_hangs_keeps_its_tasks_for_grace_and_no_longer() {
    Workload work = quiet(1);
    Simulation world = world(work);
    SimHost host = busiest(work.workers());
    world.trouble().pause(host, 10 * GRACE);
    staysUp(world, GRACE - 2_000);
    world.await("Down", 4_000, () -> stateOf(world, host) == NodeState.DOWN);
    assertThat(Operator.node(world.state(), host).status().message().orElse(""))
        .contains("the machine is reachable");
  }

  /** A small machine may need minutes to start a new version. */
  @Test
  void a_node_that_was_stopped_is_waited_for_ten_times_as_long() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          Map<String, List<TaskId>> before = running(world);
          for (SimHost host :
              List.of(world.leader().orElseThrow().host(), work.workers().getFirst())) {
            world.trouble().stopProcess(host, 9 * GRACE);
            staysUp(world, 9 * GRACE + SimHost.STOP_NOTICE_TAKES);
            work.operator().awaitSessions(host);
          }
          assertThat(running(world)).isEqualTo(before);
        });
  }

  @Test
  void a_node_that_was_killed_keeps_its_tasks_however_slowly_it_starts() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          Map<String, List<TaskId>> before = running(world);

          for (SimHost host :
              List.of(world.leader().orElseThrow().host(), work.workers().getFirst())) {
            world.trouble().startSlowly(host, GRACE - 5_000, 3 * GRACE);
            staysUp(world, 2 * GRACE);
            world.log().stepDown(world.leader().orElseThrow().host(), "the test wants another");
            staysUp(world, 2 * GRACE);
            work.operator().awaitSessions(host);
          }

          assertThat(running(world)).isEqualTo(before);
        });
  }

  @Test
  void a_node_that_dies_in_each_start_loses_its_tasks_after_ten_times_grace() {
    Workload work = quiet(1);
    Simulation world = world(work);
    SimHost host = busiest(work.workers());

    for (int attempt = 0; attempt < 10; attempt++) {
      world.trouble().startSlowly(host, 5_000, 2 * GRACE);
      staysUp(world, GRACE);
    }
    world.trouble().startSlowly(host, HEARTBEAT, 2 * GRACE);

    world.await("Down", MOVED, () -> stateOf(world, host) == NodeState.DOWN);
    world.await("replacements", MOVED, () -> runningWithout(work, host) == 12);
  }

  /** The leader may not have stored the stop notice, so the agent resends it to the next one. */
  @Test
  void a_leader_that_dies_of_a_stop_notice_costs_the_node_nothing() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          SimHost host = busiest(work.workers());
          world.trouble().stopProcess(host, 3 * GRACE);
          world.pass(seed % 30);
          SimHost leader = world.leader().orElseThrow().host();
          leader.killProcess();
          world.await(
              "written",
              SimHost.STOP_NOTICE_TAKES + Budgets.LEADER,
              () -> world.leader().isPresent() && stateOf(world, host) == NodeState.DISCONNECTED);
          long end = world.now() + 2 * GRACE;
          while (world.now() < end) {
            world.pass(250);
            assertThat(stateOf(world, host)).isNotEqualTo(NodeState.DOWN);
          }
        });
  }

  /** Replacements must not start earlier: a node that left cannot report its tasks' exits. */
  @Test
  void the_tasks_of_a_node_that_leaves_run_elsewhere_after_the_time_that_they_have_to_stop() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          SimHost host = busiest(work.workers());
          host.request(new NodeRequest.Leave(false));
          world.await("Down", HEARTBEAT, () -> stateOf(world, host) == NodeState.DOWN);
          long grace = ContainerSpec.DEFAULT_STOP_GRACE_PERIOD.toMillis();
          world.await(
              "replacements", grace + MOVED - SHOWN_DOWN, () -> runningWithout(work, host) == 12);
        });
  }

  @Test
  void a_new_leader_moves_nothing() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          Map<String, List<TaskId>> before = running(world);
          for (int i = 0; i < 3; i++) {
            SimHost leader = world.leader().orElseThrow().host();
            world.log().stepDown(leader, "the test wants another");
            world.await("leader", Budgets.LEADER, () -> world.leader().isPresent());
            staysUp(world, 10_000);
          }
          assertThat(running(world)).isEqualTo(before);
        });
  }

  @Test
  void a_machine_that_comes_back_is_rid_of_what_was_replaced_meanwhile() {
    Seeds.tryAll(
        RUNS,
        seed -> {
          Workload work = quiet(seed);
          Simulation world = world(work);
          SimHost host = busiest(work.workers());
          world.trouble().cutOff(host);
          world.await("Down", SHOWN_DOWN, () -> stateOf(world, host) == NodeState.DOWN);
          world.await("replacements", MOVED, () -> runningWithout(work, host) == 12);
          world.trouble().plugIn(host);
          work.operator().awaitSessions(host);
          work.operator().awaitRunning(Workload.SERVICE, 12, 30_000);
          world.invariants().settled(Operator.service(world.state(), Workload.SERVICE).id());
        });
  }
}
