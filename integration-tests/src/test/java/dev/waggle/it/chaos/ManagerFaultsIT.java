package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.Blow.follower;
import static dev.waggle.it.chaos.Blow.leader;
import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Managers fail, singly and in pairs, while clients write through all of them. With {@code
 * -Dwaggle.faults=all} all pairs of fault kinds are tested. A list of kinds tests the pairs of
 * those, and {@code -Dwaggle.faults.seed} half of them.
 */
@ExtendWith(SharedSwarm.class)
@Timeout(1800)
class ManagerFaultsIT {
  /** Whether every fault is to be tried, however long that takes. */
  static final boolean ALL = "all".equals(System.getProperty("waggle.faults"));

  /** The fault kinds to combine in pairs. */
  private static final List<Fault> KINDS =
      Stream.of(System.getProperty("waggle.faults", "").split(","))
          .filter(name -> !name.isEmpty())
          .flatMap(name ->
              name.equals("all") ? Stream.of(Fault.values()) : Stream.of(Fault.valueOf(name)))
          .toList();

  private static final Optional<Long> SEED =
      Optional.ofNullable(Long.getLong("waggle.faults.seed"));

  static Stream<List<Blow>> chosen() {
    return !KINDS.isEmpty()
        ? Blow.singlesAndPairs(KINDS, SEED).stream()
        : Stream.of(
            List.of(leader(Fault.FREEZE)),
            List.of(leader(Fault.POWER_OFF)),
            List.of(leader(Fault.CUT)),
            List.of(leader(Fault.UNPLUG), follower(Fault.KILL)));
  }

  @ParameterizedTest
  @MethodSource("chosen")
  void nothing_is_lost_and_nothing_healthy_is_touched(List<Blow> blows, FaultSwarm swarm) {
    nothingIsLost(aimed(blows, swarm), swarm);
  }

  /** Injects the faults while clients write, and checks that no acknowledged write is lost. */
  static void nothingIsLost(Map<Integer, Fault> struck, FaultSwarm swarm) {
    Running running = Running.steady(swarm);
    List<Integer> healthy =
        swarm.machines().stream()
            .filter(host -> !struck.containsKey(host) || !struck.get(host).losesTasks())
            .toList();
    Map<Integer, Map<String, String>> before = running.processes(healthy);
    Writers writers = Writers.start(swarm, "w" + System.nanoTime());
    try (writers) {
      struck.forEach((host, fault) -> fault.strike(swarm, host));
      whileTheyLast(struck, swarm, writers);
      if (struck.size() == 1) {
        awaitTasksElsewhere(struck, swarm, running);
      }
      struck.forEach((host, fault) -> fault.heal(swarm, host));
      swarm.awaitHealthy();
      swarm.managers().forEach(host -> writers.awaitMore(host, 3));
    }
    writers.assertConsistent();
    running.awaitOnly(swarm.machines(), 1);
    running.assertUntouched(before, 1);
  }

  /** Assigns each fault to a different machine. */
  private static Map<Integer, Fault> aimed(List<Blow> blows, FaultSwarm swarm) {
    int leader = swarm.leader();
    List<Integer> followers =
        new ArrayList<>(swarm.managers().stream().filter(host -> host != leader).toList());
    Map<Integer, Fault> struck = new TreeMap<>();
    blows.forEach(
        blow -> struck.put(blow.atLeader() ? leader : followers.removeFirst(), blow.fault()));
    return struck;
  }

  /** Checks that writes succeed during one fault, and fail without hanging if quorum is lost. */
  private static void whileTheyLast(Map<Integer, Fault> struck, FaultSwarm swarm, Writers writers) {
    long silent = struck.values().stream().filter(fault -> !fault.leavesServed()).count();
    for (int host : swarm.managers()) {
      boolean asked = !struck.containsKey(host);
      if (asked && silent < 2 && struck.size() < 2) {
        writers.awaitMore(host, 10);
      } else if (asked && silent == 2) {
        writers.awaitRefusal(host);
      }
    }
  }

  private static void awaitTasksElsewhere(
      Map<Integer, Fault> struck, FaultSwarm swarm, Running running) {
    struck.forEach((host, fault) -> {
      if (fault.losesTasks()) {
        int other = swarm.allBut(host).getFirst();
        eventually("machine " + host + " is Down")
            .until(() -> swarm.stateOf(host, other).equals("down"));
        running.awaitAll(other);
      }
    });
  }

  @ParameterizedTest
  @MethodSource("orders")
  void all_managers_are_killed_at_once_and_started_in_any_order(
      List<Integer> order, FaultSwarm swarm) {
    allAreKilled(order, swarm);
  }

  /** Kills all managers and restarts them in this order. */
  static void allAreKilled(List<Integer> order, FaultSwarm swarm) {
    Running running = Running.steady(swarm);
    Map<Integer, Map<String, String>> before = running.processes(swarm.machines());
    Writers writers = Writers.start(swarm, "all" + System.nanoTime());
    try (writers) {
      swarm.killAndRestart(order);
      swarm.managers().forEach(host -> writers.awaitMore(host, 5));
    }
    writers.assertConsistent();
    running.awaitAll(1);
    running.assertUntouched(before, 1);
  }

  static Stream<List<Integer>> orders() {
    List<List<Integer>> orders =
        List.of(
            List.of(2, 3, 1),
            List.of(3, 1, 2),
            List.of(1, 2, 3),
            List.of(3, 2, 1),
            List.of(1, 3, 2),
            List.of(2, 1, 3));
    return ALL ? orders.stream() : orders.stream().limit(2);
  }

  @Test
  void nobody_notices_a_rolling_restart_who_tries_once_more(FaultSwarm swarm) {
    swarm.withLongGrace(() -> rollingRestart(swarm));
  }

  private static void rollingRestart(FaultSwarm swarm) {
    Running running = Running.steady(swarm);
    Map<Integer, Map<String, String>> before = running.processes(swarm.machines());
    Writers writers = Writers.start(swarm, "roll" + System.nanoTime());
    List<RetryingClient> clients = RetryingClient.atEach(swarm);
    try (writers) {
      for (int host : swarm.managers()) {
        swarm.nodes().end(host, "TERM");
        swarm.nodes().launch(host);
        swarm.nodes().awaitAnswer(host);
        swarm.awaitHealthy();
      }
    } finally {
      clients.forEach(RetryingClient::close);
    }
    assertThat(clients)
        .allSatisfy(client -> {
          assertThat(client.failures()).isEmpty();
          assertThat(client.done()).isPositive();
        });
    writers.assertConsistent();
    running.assertUntouched(before, 1);
  }
}
