package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ArticleSimTest {
  private static final int RUNS = 200;

  @Test
  @Tag(SeedShare.TAG)
  void the_walkthrough_ends_well_whatever_goes_wrong_on_the_way() {
    Seeds.tryShare(
        RUNS,
        seed -> {
          Simulation world = seed(seed);
          assertThat(world.invariants().checks()).isGreaterThan(1_000);
        });
  }

  @Test
  @Tag(SeedShare.TAG)
  void it_ends_with_the_quorum_margin_rebalance_and_clean_up() {
    Seeds.tryShare(
        8,
        seed -> {
          Article article = new Article(seed);
          article.run();
          article.surprises();
        });
  }

  @Test
  void a_seed_fixes_everything() {
    Seeds.toRepeat(5)
        .forEach(seed ->
            assertThat(seed(seed).trace().digest())
                .as("seed " + seed)
                .isEqualTo(seed(seed).trace().digest()));
  }

  private static Simulation seed(long seed) {
    try {
      return new Article(seed).run();
    } catch (Invariants.Broken broken) {
      throw broken;
    } catch (AssertionError | RuntimeException other) {
      throw new AssertionError("seed " + seed + ": " + other.getMessage(), other);
    }
  }
}
