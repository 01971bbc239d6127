package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.sim.check.AutoscaleChecks.Seen;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Autoscaling under faults, leader changes, deploys and rollbacks. */
@Tag(SeedShare.TAG)
class AutoscaleSimTest {
  private static final int RUNS = 6;

  @Test
  void counts_follow_the_load_and_nothing_else() {
    Set<Seen> seen = EnumSet.noneOf(Seen.class);
    Seeds.tryShare(
        RUNS,
        seed -> {
          AutoscaleWorkload work = new AutoscaleWorkload(new Simulation(seed));
          work.chaos();
          calm(work);
          seen.addAll(work.seen());
        });
    if (Seeds.areMany()) {
      assertThat(seen).containsExactly(Seen.values());
    }
  }

  private static void calm(AutoscaleWorkload work) {
    work.comesToRest();
    work.losesFigures();
  }

  @TestFactory
  Stream<DynamicTest> each_planted_bug_is_caught_by_some_seed() {
    List<DynamicTest> all =
        List.of(
            caught(Bug.MISSING_TAKEN_FOR_IDLE, AutoscaleSimTest::calm, "shrinks below its need"),
            caught(Bug.SCALED_ONE_TOO_FAR, AutoscaleWorkload::chaos, "out of its range"),
            caught(Bug.DEPLOY_CHANGES_COUNT, AutoscaleWorkload::chaos, "count by a deploy"),
            caught(Bug.USE_COUNTED_TWICE_AT_TIMES, AutoscaleWorkload::comesToRest, "no rest"),
            caught(Bug.USAGE_LOGGED, AutoscaleWorkload::comesToRest, "writes an entry"));
    return SeedShare.current().of(0, all.size()).mapToObj(index -> all.get((int) index));
  }

  private static DynamicTest caught(Bug bug, Consumer<AutoscaleWorkload> run, String givenAwayBy) {
    return DynamicTest.dynamicTest(
        bug.name(),
        () ->
            PlantedBugsSimTest.find(
                givenAwayBy,
                seed -> {
                  AutoscaleWorkload work = new AutoscaleWorkload(new Simulation(seed, bug));
                  run.accept(work);
                  return work;
                }));
  }
}
