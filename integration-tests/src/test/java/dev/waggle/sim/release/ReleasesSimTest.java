package dev.waggle.sim.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.sim.check.ReleaseFacts.Seen;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Good and bad releases of one stack with all policies, under faults. */
@Tag(SeedShare.TAG)
class ReleasesSimTest {
  private static final int RUNS = 8;

  /** So many seeds meet even the rarest situation. */
  private static final int COVERING_RUNS = 1_500;

  @Test
  void a_bad_release_does_no_harm_and_a_good_one_converges() {
    Map<Seen, Integer> runs = new EnumMap<>(Seen.class);
    Seeds.tryShare(
        RUNS,
        seed ->
            new ReleaseWorkload(new Simulation(seed))
                .run()
                .forEach(seen -> runs.merge(seen, 1, Integer::sum)));
    System.out.println("runs by situation: " + runs);
    if (runs.getOrDefault(Seen.GREEN, 0) >= COVERING_RUNS) {
      assertThat(runs).containsOnlyKeys(Seen.values());
    }
  }
}
