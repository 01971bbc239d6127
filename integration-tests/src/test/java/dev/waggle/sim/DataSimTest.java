package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.sim.check.DataChecks;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Under faults no task starts away from its pinned volume, and no slot has two writers. */
@Tag(SeedShare.TAG)
class DataSimTest {
  private static final int RUNS = 24;
  private static final String AWAY = "away from its data";
  private static final String TWO_WRITERS = "two writers";
  private static final List<Map.Entry<Bug, String>> PLANTED =
      List.of(
          Map.entry(Bug.SILENCE_TAKEN_FOR_NO_DATA, AWAY),
          Map.entry(Bug.ONLY_LABELLED_TASKS_FOLLOW, AWAY),
          Map.entry(Bug.START_FIRST_OVERLAPS, TWO_WRITERS),
          Map.entry(Bug.WRITER_AWAITED_ONLY_A_WHILE, TWO_WRITERS),
          Map.entry(Bug.EVICTED_WRITER_REAPED, TWO_WRITERS),
          Map.entry(Bug.REMOVED_WRITER_REAPED, TWO_WRITERS));

  @Test
  void data_has_one_node_and_a_slot_one_writer() {
    Map<DataChecks.Seen, Integer> seen = new EnumMap<>(DataChecks.Seen.class);
    Seeds.tryShare(
        RUNS,
        seed ->
            new DataWorkload(new Simulation(seed))
                .run()
                .forEach((what, count) -> seen.merge(what, count, Integer::sum)));
    if (Seeds.areMany()) {
      assertThat(seen).containsOnlyKeys(DataChecks.Seen.values());
    }
  }

  @Test
  void no_task_mounts_a_volume_while_it_moves() {
    Set<String> outcomes = new TreeSet<>();
    Seeds.tryShare(
        RUNS, seed -> outcomes.addAll(new DataWorkload(new Simulation(seed)).runWithMoves()));
    if (Seeds.areMany()) {
      assertThat(outcomes).containsExactly("moved", "taken back");
    }
  }

  @TestFactory
  Stream<DynamicTest> each_planted_bug_is_caught_by_some_seed() {
    return PlantedBugsSimTest.findEach(PLANTED, world -> new DataWorkload(world).run());
  }
}
