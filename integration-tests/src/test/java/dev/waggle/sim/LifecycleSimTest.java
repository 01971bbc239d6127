package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.sim.check.LifecycleChecks;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.Faults;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults during joins, renewals, role changes, recoveries, forced clusters and restores. */
class LifecycleSimTest {
  private static final int RUNS = 200;
  private static final int MOVES = 25;

  @Test
  @Tag(SeedShare.TAG)
  void whatever_meets_a_change_each_node_works_in_the_end_or_says_why_not() {
    Map<Fault, Integer> fired = new EnumMap<>(Fault.class);
    Set<String> transitions = new TreeSet<>();
    Seeds.tryShare(
        RUNS,
        seed -> {
          Simulation world = run(seed);
          Faults.collect(fired, world.faults());
          transitions.addAll(world.lifecycle().transitions());
        });
    if (Seeds.areMany()) {
      assertThat(fired.keySet()).containsAll(Fault.OF_LIFECYCLE);
      assertThat(entered(transitions)).isEqualTo(entered(LifecycleChecks.DOCUMENTED));
    }
  }

  private static Set<String> entered(Set<String> transitions) {
    return transitions.stream().map(pair -> pair.split(" ", 2)[1]).collect(Collectors.toSet());
  }

  @Test
  void a_seed_fixes_everything() {
    Seeds.toRepeat(2)
        .forEach(
            seed -> assertThat(run(seed).trace().digest()).isEqualTo(run(seed).trace().digest()));
  }

  static Simulation run(long seed, Bug... planted) {
    Simulation world = new Simulation(seed, planted);
    MembershipWorkload work = new MembershipWorkload(world);
    world
        .faults()
        .everything()
        .with(Fault.FOLLOWER_LAGS, 0.2)
        .with(Fault.ACTION_FAILED, 0.03)
        .with(Fault.KILLED_AFTER_ACTION, 0.03)
        .with(Fault.LOG_REOPENED, 0.01);
    if (seed % 3 == 0) {
      restoreTwice(world, work);
    }
    for (int i = 0; i < MOVES; i++) {
      work.move();
    }
    work.healAndSettle();
    return world;
  }

  /** One restore beside the running swarm, and perhaps one more during its next outage. */
  private static void restoreTwice(Simulation world, MembershipWorkload work) {
    Dice dice = world.workDice();
    if (dice.chance(0.7)) {
      work.restoreInPlace();
    } else {
      work.restore();
    }
    world.pass(dice.between(5_000, 25_000));
    if (dice.chance(0.7)) {
      work.removeOldManagers();
    }
    work.outage();
    world.pass(dice.between(1_000, 8_000));
    if (dice.chance(0.7)) {
      work.restore();
    }
    world.pass(dice.between(20_000, 80_000));
  }
}
