package dev.waggle.it.chaos;

import dev.waggle.it.chaos.ChaosRun.Plan;
import dev.waggle.it.chaos.Nemesis.Kind;
import dev.waggle.it.compat.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code make chaos}: checks linearizability for each swarm size, under all kinds of fault. */
class LinearizabilityIT {
  private static final long SEED = Plan.chosenSeed();

  static List<Integer> sizes() {
    List<Integer> sizes = listed("waggle.chaos.managers", "3,5").map(Integer::valueOf).toList();
    if (sizes.stream().anyMatch(size -> size < 3)) {
      throw new IllegalArgumentException("MANAGERS must be 3 or more, or no fault leaves a quorum");
    }
    return sizes;
  }

  @ParameterizedTest(name = "{0} managers")
  @MethodSource("sizes")
  void calls_to_all_managers_are_linearizable_under_faults(int managers) throws Exception {
    Plan plan = plan();
    boolean clocks = plan.kinds().contains(Kind.CLOCK);
    Hosts.require("python3");
    if (clocks) {
      Hosts.require("faketime");
    }
    System.out.println("chaos: starting " + managers + " managers");
    try (FaultSwarm swarm = FaultSwarm.ofChaos(managers, clocks)) {
      if (clocks) {
        WallClocks.assertObeyed(swarm);
      }
      ChaosRun.check(swarm, plan);
    } finally {
      WallClocks.cleanUp();
    }
  }

  private static Plan plan() {
    double minutes = Double.parseDouble(System.getProperty("waggle.chaos.minutes", "10"));
    List<Kind> kinds = listed("waggle.chaos.faults", "").map(Kind::valueOf).toList();
    return new Plan(
        SEED,
        Duration.ofSeconds((long) (minutes * 60)).dividedBy(sizes().size()),
        kinds.isEmpty() ? List.of(Kind.values()) : kinds,
        "stale".equals(System.getProperty("waggle.chaos.reads")));
  }

  private static Stream<String> listed(String property, String otherwise) {
    return Stream.of(System.getProperty(property, otherwise).split(","))
        .filter(word -> !word.isEmpty())
        .distinct();
  }
}
