package dev.waggle.it.chaos;

import dev.waggle.it.chaos.ChaosRun.Plan;
import dev.waggle.it.chaos.Nemesis.Kind;
import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests one case of each kind of fault, on three managers with an engine each. The other classes in
 * this package cover more cases.
 */
@Timeout(600)
class QuickFaultsIT {
  private static FaultSwarm swarm;

  @BeforeAll
  static void start() throws IOException {
    Hosts.assumePossible();
    swarm = FaultSwarm.ofSlowManagers();
    Running.steady(swarm);
  }

  @AfterAll
  static void stop() {
    if (swarm != null) {
      swarm.close();
    }
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void nothing_is_lost_with_the_leader_and_nothing_healthy_is_touched(Fault fault) {
    ManagerFaultsIT.nothingIsLost(Map.of(swarm.leader(), fault), swarm);
  }

  /**
   * Leaves kills (too slow) and clock faults (these nodes share a clock) to {@code make chaos}. The
   * seed sends each of these faults to the leader, one at a time.
   */
  @Test
  @Timeout(1800)
  void calls_to_all_managers_are_linearizable_under_faults() throws Exception {
    List<Kind> kinds =
        List.of(Kind.PARTITION, Kind.ONE_WAY, Kind.BAD_CABLE, Kind.PAUSE, Kind.DEMOTION);
    ChaosRun.check(swarm, new Plan(88, Duration.ofSeconds(50), kinds, false));
  }

  @Test
  void everything_is_there_after_all_managers_were_killed() {
    ManagerFaultsIT.allAreKilled(List.of(2, 3, 1), swarm);
  }

  @Test
  void a_survivor_goes_on_alone_and_the_old_managers_cannot_take_over() throws Exception {
    RecoveryFaultsIT.oneSurvives(swarm);
  }

  @Test
  void a_container_that_was_removed_behind_our_back_is_replaced() {
    EngineFaultsIT.aContainerIsRemoved(busy(), swarm);
  }

  @Test
  void what_an_engine_loses_in_a_crash_is_replaced_once() throws IOException {
    EngineFaultsIT.anEngineCrashes(busy(), swarm);
  }

  @Test
  void a_stack_whose_rollout_fails_goes_back_with_its_secret() {
    StacksIT.aFailedDeployIsRolledBack(swarm);
  }

  /** Returns the machine with the most containers. A machine that rejoined may have none. */
  private static int busy() {
    return Running.steady(swarm).processes(swarm.machines()).entrySet().stream()
        .max(Comparator.comparingInt(there -> there.getValue().size()))
        .orElseThrow()
        .getKey();
  }
}
