package dev.waggle.sim;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that a service converges after the operator fixes a failed update. The update contains a
 * {@link Mishap}. The operator tries ineffective changes while machines fail, and finally fixes
 * only the mistake or rolls back.
 */
class RemedySimTest {
  private static final int RUNS = 64;
  private static final String EDGE = "edge";
  private static final long NODES = 4;

  /** Allows each slot to wait for its old task, plus the last task's monitor period. */
  private static final long CONVERGES =
      NODES * (Budgets.STUCK + Budgets.ATTEMPTS) + UpdateConfig.DEFAULT_MONITOR.toMillis();

  @Test
  @Tag(SeedShare.TAG)
  void after_the_remedy_the_service_converges() {
    Seeds.tryShare(RUNS, seed -> new Story(new Simulation(seed)).tell());
  }

  private static final class Story {
    private final Simulation world;
    private final Workload work;
    private final Operator operator;
    private final Dice dice;
    private final Mishap mishap;

    Story(Simulation world) {
      this.world = world;
      work = new Workload(world);
      operator = work.operator();
      dice = world.workDice();
      // Cycle through the mishaps, so that few seeds cover them all.
      mishap = Mishap.values()[Math.floorMod(world.seed(), Mishap.values().length)];
    }

    void tell() {
      work.begin(1, 0);
      ServiceSpec spec = Workload.published(EDGE, NODES);
      operator.create(dice.chance(0.5) ? spec : spec.withMode(new ServiceMode.Global()));
      operator.awaitRunning(EDGE, NODES, Budgets.ATTEMPTS);

      world.faults().everything();
      change("a release with " + mishap, mishap::released);
      long tries = dice.between(0, 2);
      for (int i = 0; i < tries; i++) {
        world.pass(dice.between(0, 15_000));
        tryInVain();
        work.trouble();
      }
      world.pass(dice.between(0, 15_000));
      work.heal();

      if (tries == 0 && dice.chance(0.3)) {
        operator.rollback(EDGE);
      } else {
        change("the remedy", mishap::mended);
      }
      converges();
    }

    /** Adds a label, so that the spec changes even if {@code how} has no effect. */
    private void change(String what, UnaryOperator<ServiceSpec> how) {
      Map<String, String> mark = Map.of("changed", Long.toString(world.now()));
      operator.update(
          EDGE,
          what,
          spec -> spec.labelsOrEmpty().equals(mark),
          s -> how.apply(s).withLabels(mark));
    }

    private void tryInVain() {
      long number = dice.between(0, 3);
      List<UnaryOperator<ServiceSpec>> tries =
          List.of(
              spec -> spec,
              Mishap.task(task -> task.withForceUpdate(Optional.of(task.forceUpdateOrZero() + 1))),
              Mishap.config(config -> config.withParallelism(number)),
              Mishap.config(config -> config.withFailureAction("continue")),
              Mishap.config(config -> config.withMaxFailureRatio(0.5)),
              spec -> spec.isReplicated() ? spec.withReplicas(1 + number) : spec);
      change("a try", dice.oneOf(tries));
    }

    private Service edge() {
      return Operator.service(world.state(), EDGE);
    }

    private void converges() {
      world.await(
          "end of the update after " + mishap,
          CONVERGES,
          () -> world.leader().isPresent() && edge().bookkeeping().updateRun().isEmpty());
      ServiceSpec spec = edge().spec();
      operator.awaitRunning(EDGE, spec.isGlobal() ? NODES : spec.replicas(), CONVERGES);
      Optional<UpdateState> paused =
          edge()
              .updateStatus()
              .map(UpdateStatus::state)
              .filter(state -> state == UpdateState.PAUSED || state == UpdateState.ROLLBACK_PAUSED);
      world.invariants().require(paused.isEmpty(), "ended " + edge().updateStatus());
      for (Task task : world.state().tasksOf(edge().id())) {
        boolean outdated =
            Invariants.wanted(task) && TaskStaleness.isDirty(world.state(), edge(), task);
        world.invariants().require(!outdated, "not updated after " + mishap + ": " + task);
      }
      world.invariants().settled(edge().id());
    }
  }
}
