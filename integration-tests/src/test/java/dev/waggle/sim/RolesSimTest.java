package dev.waggle.sim;

import static dev.waggle.sim.Scenarios.needs;
import static dev.waggle.sim.Scenarios.world;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.sim.manager.SimRoles;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Promotes and demotes nodes under faults. The voters must converge to the desired managers. */
class RolesSimTest {
  private static final int RUNS = 200;
  private static final int ORDERS = 8;

  @Test
  @Tag(SeedShare.TAG)
  void roles_are_what_was_wanted_in_the_end_and_every_task_runs_on() {
    List<SimRoles.Counts> runs = new ArrayList<>();
    Seeds.tryShare(RUNS, seed -> runs.add(run(seed).counts()));

    if (Seeds.areMany()) {
      assertThat(runs.stream().mapToInt(SimRoles.Counts::evictions).sum())
          .isGreaterThan(runs.size());

      assertThat(runs.stream().mapToInt(SimRoles.Counts::handOvers).sum())
          .isGreaterThan(runs.size() / 4);
    }
  }

  /** Agents need the current manager list to find a new leader. */
  @Test
  void every_agent_is_told_that_a_worker_has_become_a_manager() {
    needs(
        Bug.NODE_CHANGES_OVERLOOKED,
        work -> {
          Simulation world = world(work);
          SimRoles roles = new SimRoles(world, new Dice(new SplittableRandom(world.seed())));
          roles.start();
          roles.order(work.operator(), work.workers().getFirst(), Role.MANAGER);
          world.await(
              "managers as they are wanted", Budgets.LEADER + Budgets.SESSION, roles::isSettled);
          work.healAndSettle();
        });
  }

  private static SimRoles run(long seed) {
    Simulation world = new Simulation(seed);
    Workload work = new Workload(world);
    work.begin(3, 12);
    Dice dice = new Dice(new SplittableRandom(~seed));
    SimRoles roles = new SimRoles(world, dice);
    roles.start();
    world.faults().everything();
    for (int i = 0; i < ORDERS; i++) {
      order(world, work.operator(), roles, dice);
      if (dice.chance(0.5)) {
        work.trouble();
      }
    }
    world.faults().heal();
    world.passPauses();
    world.hosts().forEach(world.trouble()::plugIn);
    world.await(
        "managers as they are wanted",
        Budgets.LEADER + Budgets.SESSION + Budgets.DOWN,
        roles::isSettled);
    work.healAndSettle();
    world.invariants().require(roles.isSettled(), "roles changed by themselves");
    return roles;
  }

  private static void order(Simulation world, Operator operator, SimRoles roles, Dice dice) {
    List<SimHost> managers = new ArrayList<>();
    List<SimHost> workers = new ArrayList<>();
    for (SimHost host : world.hosts()) {
      Node node = Operator.node(world.state(), host);
      (node.spec().wantedRole() == Role.MANAGER ? managers : workers).add(host);
    }
    boolean promotes = managers.size() <= 2 || managers.size() < 5 && dice.chance(0.5);
    roles.order(
        operator, dice.oneOf(promotes ? workers : managers), promotes ? Role.MANAGER : Role.WORKER);
    world.pass(dice.between(0, 5_000));
  }
}
