package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.sim.PolicySpecs.Policy;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.check.PolicyChecks;
import dev.waggle.sim.check.PolicyChecks.Situation;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Rebalancing, start order, cron and pinned volumes under faults: each alone, and all together. */
class PoliciesSimTest {
  private static final int RUNS = 16;

  @Test
  @Tag(SeedShare.TAG)
  void policies_keep_their_invariants_and_come_to_rest() {
    Set<Situation> reached = EnumSet.noneOf(Situation.class);
    Seeds.tryShare(
        RUNS,
        seed -> reached.addAll(new PolicyWorkload(new Simulation(seed), policies(seed)).run()));
    if (Seeds.areMany()) {
      assertThat(reached).containsExactly(Situation.values());
    }
  }

  @Test
  @Tag(SeedShare.TAG)
  void no_planned_stop_exceeds_the_limit_of_unavailable_replicas() {
    Set<Policy> policies = EnumSet.of(Policy.REBALANCE, Policy.PINS);
    UnaryOperator<ServiceSpec> limited =
        spec -> spec.isReplicated() ? PolicySpecs.labelled(spec, "max-unavailable", "1") : spec;
    Seeds.tryShare(8, seed -> new PolicyWorkload(new Simulation(seed), policies, limited).run());
  }

  private static Set<Policy> policies(long seed) {
    Policy[] all = Policy.values();
    int turn = Math.floorMod(seed, all.length + 1);
    return turn == 0 ? EnumSet.allOf(Policy.class) : EnumSet.of(all[turn - 1]);
  }

  /** Random runs rarely cover this: the next cron run is usually due before a restore finishes. */
  @Test
  void a_restore_begins_no_missed_run_twice() {
    restoreAfterRun();
    assertThatThrownBy(() -> restoreAfterRun(Bug.RESTORE_CATCHES_UP))
        .hasMessageContaining("runs twice");
  }

  private static void restoreAfterRun(Bug... planted) {
    Simulation world = new Simulation(1, planted);
    PolicyChecks checks = new PolicyChecks(world);
    Workload work = new Workload(world);
    work.begin(0, 0);
    work.operator()
        .create(PolicySpecs.labelled(PolicySpecs.job("report", 1, 0), "cron", "*/1 * * * *"));
    ClusterState backup = world.state();
    BooleanSupplier hasRun =
        () -> Operator.iteration(Operator.service(world.state(), "report")) > 0;
    world.await("first run", 65_000, hasRun);
    work.restore(backup, checks::restored);
    world.await("next run", 65_000, hasRun);
  }

  /** Random runs rarely cover this: most of their deploys replace the dependency, too. */
  @Test
  void a_crashing_dependency_holds_up_no_fix() {
    Simulation world = new Simulation(1);
    new PolicyChecks(world);
    Workload work = new Workload(world);
    work.begin(0, 0);
    PolicySpecs specs = new PolicySpecs(world.workDice());
    ServiceSpec db = specs.service("db", 1).withUpdateConfig(UpdateConfig.DEFAULT);
    work.operator().create(PolicySpecs.inStack(db, ""));
    work.operator().create(PolicySpecs.inStack(specs.service("app", 1), "db"));
    world.pass(40_000);
    release(work.operator(), "shop_db", SimEngine.CRASHING + ":1");
    world.pass(90_000);
    release(work.operator(), "shop_app", "alpine:2");
    world.pass(60_000);
    assertThat(Operator.service(world.state(), "shop_app").hold()).isEmpty();
  }

  private static void release(Operator operator, String name, String image) {
    operator.achieve(
        name + " gets " + image,
        state -> Operator.service(state, name).spec().imageOrEmpty().equals(image),
        state ->
            Operator.changed(
                Operator.service(state, name), spec -> PolicySpecs.withImage(spec, image)));
  }

  @TestFactory
  @Tag(SeedShare.TAG)
  Stream<DynamicTest> each_planted_bug_is_caught_by_some_seed() {
    List<DynamicTest> all =
        List.of(
            caught(Bug.MOVE_STOPS_FIRST, Policy.REBALANCE, "whose successor does not run"),
            caught(Bug.DRAIN_WAITS_ANEW, Policy.REBALANCE, "keeps a task beyond the limit"),
            caught(Bug.HOLDS_FORGOTTEN, Policy.ORDER, "a held spec"),
            caught(Bug.SCHEDULE_COUNTED_FROM_ELECTION, Policy.CRON, "runs twice"),
            caught(Bug.PINS_DROPPED_WHEN_DOWN, Policy.PINS, "is used on a second node"));
    return SeedShare.current().of(0, all.size()).mapToObj(index -> all.get((int) index));
  }

  private static DynamicTest caught(Bug bug, Policy policy, String givenAwayBy) {
    return DynamicTest.dynamicTest(
        bug.name(),
        () ->
            PlantedBugsSimTest.find(
                givenAwayBy,
                seed -> new PolicyWorkload(new Simulation(seed, bug), EnumSet.of(policy)).run()));
  }
}
