package dev.waggle.sim.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.sim.PlantedBugsSimTest;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Data has one owner, only a person starts it empty, and no task with data is stopped in vain. */
@Tag(SeedShare.TAG)
class DataLifeSimTest {
  private static final int RUNS = 64;
  private static final List<Map.Entry<Bug, String>> PLANTED =
      List.of(
          Map.entry(Bug.FAILED_PULL_CONFIRMED, SuccessorChecks.NO_SUCCESSOR),
          Map.entry(Bug.DUPLICATE_NOT_AWAITED, DuplicateChecks.DUPLICATES),
          Map.entry(Bug.PINS_NOT_KEPT, RowChecks.OLDER_DATA),
          Map.entry(Bug.OLD_COPY_NOT_MARKED, RowChecks.OLD_COPY),
          Map.entry(Bug.FORMER_NODES_FORGOTTEN, DataLifeWorkload.DOES_NOT_RUN));

  @Test
  void no_sequence_of_procedures_loses_rows() {
    Map<Situation, Integer> runs = new EnumMap<>(Situation.class);
    Seeds.tryShare(
        RUNS,
        seed ->
            new DataLifeWorkload(new Simulation(seed))
                .run()
                .forEach(reached -> runs.merge(reached, 1, Integer::sum)));
    System.out.println("runs by situation: " + runs);
    if (Seeds.areMany()) {
      assertThat(runs).containsOnlyKeys(Situation.values());
    }
  }

  @TestFactory
  Stream<DynamicTest> each_planted_bug_is_caught_by_some_seed() {
    return PlantedBugsSimTest.findEach(PLANTED, world -> new DataLifeWorkload(world).run());
  }
}
