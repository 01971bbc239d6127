package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks that the simulation finds bugs: for each planted bug, some seed must violate the intended
 * invariant. Without the bug the same seeds pass, in {@link ChaosSimTest} and {@link
 * LifecycleSimTest}. Bugs in the agents' rules each have a scenario in {@link AgentRulesSimTest}.
 */
public class PlantedBugsSimTest {
  private static final int SEEDS = 60;

  /** Shards by bug rather than by seed, since a search may need all its seeds. */
  @TestFactory
  @Tag(SeedShare.TAG)
  Stream<DynamicTest> each_planted_bug_is_caught_by_some_seed() {
    List<DynamicTest> all = searches();
    return SeedShare.current().of(0, all.size()).mapToObj(index -> all.get((int) index));
  }

  private static List<DynamicTest> searches() {
    return List.of(
        caught(Bug.TERM_NOT_CHECKED, "whose term was over"),
        caught(Bug.REPORT_ACKNOWLEDGED_BEFORE_COMMIT, "acknowledged to"),
        caught(Bug.RESTARTS_FORGOTTEN, "attempts, not 1 + "),
        caught(Bug.OWN_PAUSE_COUNTED, "is Down and has been well"),
        inLifecycle(Bug.MISSING_LOG_TAKEN_FOR_NEW, "votes from a replaced log"),
        inLifecycle(Bug.DISK_READ_AFTER_FIRST_ANSWER, "is a member and looks inactive"),
        inLifecycle(Bug.FAILURE_SWALLOWED, "is not active and does not say why"),
        inLifecycle(Bug.REFUSALS_NOT_READ, "follows a swarm that it has refused"),
        DynamicTest.dynamicTest(
            Bug.STARTED_BEFORE_COMPLETE_SET.name(),
            () -> {
              LongStream.range(0, SEEDS / 10).forEach(PlantedBugsSimTest::losesPowerWhileStarting);
              find(
                  "not wanted since before its process began",
                  seed -> losesPowerWhileStarting(seed, Bug.STARTED_BEFORE_COMPLETE_SET));
            }));
  }

  private static DynamicTest caught(Bug bug, String givenAwayBy) {
    return DynamicTest.dynamicTest(
        bug.name(), () -> find(givenAwayBy, seed -> ChaosSimTest.run(seed, bug)));
  }

  private static DynamicTest inLifecycle(Bug bug, String givenAwayBy) {
    return DynamicTest.dynamicTest(
        bug.name(), () -> find(givenAwayBy, seed -> LifecycleSimTest.run(seed, bug)));
  }

  /** A machine loses power while starting tasks, and returns after they were rescheduled. */
  private static Simulation losesPowerWhileStarting(long seed, Bug... planted) {
    Simulation world = new Simulation(seed, planted);
    Workload work = new Workload(world);
    work.begin(3, 6);
    SimHost dies = work.workers().getFirst();
    world.queue().after(world.workDice().between(50, 400), () -> world.trouble().powerOff(dies));
    work.operator().create("many", 30);
    world.pass(Budgets.DOWN);
    dies.powerOn();
    work.healAndSettle();
    work.operator().awaitRunning("many", 30, Budgets.STUCK + Budgets.ATTEMPTS);
    return world;
  }

  /** Returns this build's share of the searches for these bugs, each with its rule's words. */
  public static Stream<DynamicTest> findEach(
      List<Map.Entry<Bug, String>> planted, Consumer<Simulation> run) {
    return DynamicTest.stream(
        SeedShare.current().of(0, planted.size()).mapToObj(index -> planted.get((int) index)),
        bug -> bug.getKey().name(),
        bug ->
            find(
                bug.getValue(),
                seed -> {
                  run.accept(new Simulation(seed, bug.getKey()));
                  return seed;
                }));
  }

  static void find(String givenAwayBy, LongFunction<?> run) {
    List<String> seen = new ArrayList<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      Optional<String> broken = brokenBy(run, seed);
      if (broken.filter(what -> what.contains(givenAwayBy)).isPresent()) {
        return;
      }
      broken.ifPresent(what -> seen.add(what.lines().findFirst().orElse("")));
    }
    assertThat(seen).as("what %d seeds saw", SEEDS).anyMatch(what -> what.contains(givenAwayBy));
  }

  private static Optional<String> brokenBy(LongFunction<?> run, long seed) {
    try {
      run.apply(seed);
      return Optional.empty();
    } catch (Invariants.Broken broken) {
      return Optional.of(broken.getMessage());
    }
  }
}
