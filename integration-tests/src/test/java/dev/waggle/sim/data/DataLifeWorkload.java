package dev.waggle.sim.data;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.sim.Workload;
import dev.waggle.sim.agent.SimContainers;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.data.Machine.Membership;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An operator who draws the procedures of the manual in any order, and often waits for none. */
final class DataLifeWorkload {
  static final String DOES_NOT_RUN = "does not run on its data";

  private static final int STEPS = 24;
  private static final long RUNS_WITHIN = 2 * SimEngine.SLOW_STOP_TAKES + 2 * Budgets.ATTEMPTS;

  private final Simulation world;
  private final Operator operator;
  private final Dice dice;
  private final Set<Situation> reached = EnumSet.noneOf(Situation.class);
  private final Fleet fleet;
  private final RowChecks rows;
  private final Changes changes;
  private final Remedies remedies;
  private ClusterState backup = ClusterState.empty();
  private Instant backedUpAt = Instant.EPOCH;
  private RowChecks.Whereabouts atBackup = RowChecks.Whereabouts.UNKNOWN;

  DataLifeWorkload(Simulation world) {
    this.world = world;
    this.dice = world.workDice();
    operator = new Operator(world);
    fleet = new Fleet(operator, reached);
    rows = new RowChecks(world, fleet.machines(), reached);
    world.invariants().add(new DuplicateChecks(world, reached));
    changes = new Changes(operator, fleet, rows, reached);
    remedies = new Remedies(operator, fleet, rows, reached);
  }

  Set<Situation> run() {
    changes.deployShop();
    linger();
    backUp();
    if (dice.chance(0.5)) {
      world.faults().everything();
      new Workload(world, Duration.ZERO).calmLeaders();
    }
    List<Runnable> steps = steps();
    for (int i = 0; i < STEPS; i++) {
      dice.oneOf(steps).run();
      linger();
    }
    settle();
    return reached;
  }

  /** A step that is listed twice is drawn twice as often. */
  private List<Runnable> steps() {
    return List.of(
        changes::deploy,
        changes::deploy,
        changes::deployStaging,
        changes::deployAtOnce,
        changes::rename,
        changes::removeAny,
        changes::constrain,
        changes::deployInVain,
        changes::move,
        changes::move,
        changes::moveThereAndBack,
        this::lose,
        this::lose,
        this::lose,
        this::bringBack,
        this::bringBack,
        this::bringBack,
        () -> any(fleet.absentNodes()).ifPresent(this::remove),
        () -> any(fleet.absentNodes()).ifPresent(this::giveUp),
        this::backUp,
        this::loseManager,
        this::restoreOutdatedPin,
        remedies::nameCopies,
        this::reset,
        this::cleanUp);
  }

  /** Prefers a machine with data. */
  private void lose() {
    List<Machine> workers = new ArrayList<>(fleet.all(Membership.IN));
    rows.sources().stream()
        .flatMap(rows::holders)
        .filter(List.copyOf(workers)::contains)
        .forEach(workers::add);
    workers.removeIf(machine -> machine == fleet.manager());
    any(workers).ifPresent(this::lose);
  }

  private void lose(Machine machine) {
    switch ((int) dice.between(0, 3)) {
      case 0 -> {
        fleet.wipe(machine);
        reached.add(Situation.WIPED);
      }
      case 1 -> {
        fleet.makeUnreachable(machine);
        reached.add(Situation.UNREACHABLE);
      }
      default -> {
        fleet.leave(machine);
        reached.add(Situation.LEFT);
      }
    }
  }

  private void bringBack() {
    if (dice.chance(0.2)) {
      any(fleet.all(Membership.OUT)).ifPresent(fleet::reuseName);
    } else {
      any(absentMachines()).ifPresent(fleet::bringBack);
    }
  }

  private List<Machine> absentMachines() {
    return fleet.machines().stream().filter(machine -> !machine.is(Membership.IN)).toList();
  }

  private void remove(NodeId node) {
    fleet
        .remove(node, false)
        .ifPresentOrElse(
            _ -> reached.add(Situation.NODE_REMOVAL_REFUSED),
            () -> reached.add(Situation.NODE_REMOVED));
  }

  private void giveUp(NodeId node) {
    rows.forces(node);
    fleet.remove(node, true);
    reached.add(Situation.FORCED);
  }

  /** Prefers data whose machine is absent. */
  private void reset() {
    List<String> lost =
        rows.sources().stream()
            .filter(source -> rows.holders(source).noneMatch(one -> one.is(Membership.IN)))
            .toList();
    any(lost.isEmpty() ? rows.sources() : lost).ifPresent(remedies::reset);
  }

  /** Runs the removals that all moves so far have printed. */
  private void cleanUp() {
    changes.moves().forEach(move -> remedies.removeOldCopy(move.source(), move.from()));
  }

  private void backUp() {
    backup = world.state();
    backedUpAt = world.wallClock();
    atBackup = rows.whereabouts();
    world.trace().line("operator", "backs up the state of " + backup.appliedIndex());
  }

  private void loseManager() {
    if (dice.chance(0.8)) {
      restore();
    } else {
      fleet.startAnew(() -> rows.wentBack(world.state(), RowChecks.Whereabouts.UNKNOWN));
      changes.deployShop();
    }
    backUp();
  }

  /** The backup misses a reset and the new data. Single steps seldom get there. */
  private void restoreOutdatedPin() {
    backUp();
    lose();
    world.pass(Budgets.OTHER_EPOCH);
    reset();
    changes.deployShop();
    world.pass(Budgets.OTHER_EPOCH);
    restore();
    backUp();
  }

  private void restore() {
    fleet.restore(backup, backedUpAt, () -> rows.wentBack(backup, atBackup));
  }

  /** All machines join again. Then the shop must run on its data, and no former node has a pin. */
  private void settle() {
    world.trace().line("operator", "heals");
    world.faults().heal();
    absentMachines().forEach(fleet::bringBack);
    fleet.awaitSessions();
    world.await(
        "end of the restore",
        Fleet.AWAITED_AFTER_RESTORE + Budgets.OTHER_EPOCH,
        () -> !RestoreHold.isActive(world.state()));
    changes.removeStaging();
    remedies.nameCopies();
    world.pass(Budgets.OTHER_EPOCH);
    remedies.nameCopies(); // The machines that have just joined may have reported a newer copy.
    for (NodeId node : fleet.absentNodes()) {
      Optional<Rejection> refusal = fleet.remove(node, false);
      world
          .invariants()
          .require(
              refusal.isEmpty(),
              () -> "the shop " + DOES_NOT_RUN + ", as a former node keeps it: " + refusal);
    }
    fleet.machines().forEach(this::removeStrangers);
    remedies.makeRoom();
    remedies.createDirectories();
    world.pass(Budgets.SESSION);
    world.invariants().require(changes.deployShop(), "the shop " + DOES_NOT_RUN + ": no deploy");
    remedies.scaleUp();
    world
        .invariants()
        .require(
            world.passUntil(RUNS_WITHIN, this::shopRuns),
            () -> "the shop " + DOES_NOT_RUN + ": " + Waiting.in(world.state()));
  }

  /** No swarm removes the containers of a node that it has never known. */
  private void removeStrangers(Machine machine) {
    SimContainers containers = machine.host().containers();
    containers
        .beside()
        .forEach((node, tasks) -> {
          if (!world.state().wasRemoved(node)) {
            tasks.forEach(containers::remove);
          }
        });
  }

  /** {@link RowChecks} have judged the data of each task that runs. */
  private boolean shopRuns() {
    ClusterState state = world.state();
    return new Stack(state, "shop")
        .services().stream()
            .allMatch(service ->
                !service.hasUnfinishedUpdate()
                    && state.tasksOf(service.id()).stream()
                        .anyMatch(task -> runs(state, task.id())));
  }

  private boolean runs(ClusterState state, TaskId task) {
    return fleet.machines().stream()
        .anyMatch(one -> one.isToRun(state, task) && one.host().containers().runs(task));
  }

  private <T> Optional<T> any(List<T> all) {
    return all.isEmpty() ? Optional.empty() : Optional.of(dice.oneOf(all));
  }

  private void linger() {
    world.pass(dice.between(0, dice.oneOf(List.of(300, 5_000, 15_000, 45_000))));
  }
}
