package dev.waggle.sim;

import dev.waggle.manager.core.commands.data.move.MoveChange;
import dev.waggle.manager.core.deciders.data.MovingData;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.DataMove;
import dev.waggle.sim.check.PinChecks;
import dev.waggle.sim.check.PolicyCheck;
import dev.waggle.sim.check.Step;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Drives moves of volumes, and checks that no container mounts one between copy and commit. */
final class SimMoves implements PolicyCheck {
  private final Simulation world;
  private final Operator operator;
  private final Set<String> outcomes = new TreeSet<>();

  /** The volumes whose last copy is still equal to its source. */
  private final Set<String> copied = new HashSet<>();

  SimMoves(Simulation world) {
    this.world = world;
    this.operator = new Operator(world);
    world.invariants().add(this);
  }

  Set<String> outcomes() {
    return outcomes;
  }

  /** The driver may die, and renews no lease while the disturbance lasts. */
  void move(String volume, Runnable disturbance) {
    Dice dice = world.workDice();
    NodeId to = dice.oneOf(world.hosts()).id();
    Optional<String> earlier = idOf(volume);
    PinChecks.holders(world.state(), volume)
        .forEach(from -> submit(new MoveChange.Begin(List.of(volume), from, to)));
    String id = idOf(volume).orElse("");
    if (id.isEmpty() || earlier.equals(Optional.of(id)) || !awaitStop(id)) {
      return;
    }
    for (SimHost host : world.hosts()) {
      world
          .invariants()
          .require(
              host.containers().running().stream()
                  .flatMap(task -> volumesOf(host, task))
                  .noneMatch(volume::equals),
              volume + " is copied while it is mounted on " + host);
    }
    copied.add(volume);
    disturbance.run();
    if (dice.chance(0.8)) {
      submit(new MoveChange.Commit(id, volume, to));
    }
    if (dice.chance(0.5)) {
      submit(new MoveChange.TakeBack(id));
    }
  }

  private boolean awaitStop(String id) {
    for (int polls = 0; polls < 20 && MovingData.withId(world.state(), id).isPresent(); polls++) {
      if (MovingData.withId(world.state(), id).orElseThrow().users(world.state()).isEmpty()) {
        return true;
      }
      submit(new MoveChange.Renew(id));
      world.pass(3_000);
    }
    return false;
  }

  private Optional<String> idOf(String volume) {
    return MovingData.all(world.state()).stream()
        .map(MovingData::move)
        .filter(move -> move.items().contains(volume))
        .map(DataMove::id)
        .findFirst();
  }

  private void submit(MoveChange change) {
    Command<String> command = change::decide;
    operator.attempt(change.toString(), _ -> command);
  }

  private static Stream<String> volumesOf(SimHost host, TaskId task) {
    return host.volumes().writer(task).stream().flatMap(writer -> writer.volumes().stream());
  }

  @Override
  public void started(SimHost host, TaskId task) {
    volumesOf(host, task).forEach(copied::remove);
  }

  /** Removes the old copy at the commit, so that a start on it counts as away from the data. */
  @Override
  public void applied(Step step) {
    for (MovingData moving : MovingData.all(step.before())) {
      String volume = moving.move().items().getFirst();
      if (PinChecks.holders(step.after(), volume).contains(moving.move().to())) {
        world.invariants().require(copied.remove(volume), volume + " was mounted after its copy");
        world.hostOf(moving.from().id()).orElseThrow().volumes().remove(volume);
        world.hostOf(moving.move().to()).orElseThrow().volumes().fill(volume);
        outcomes.add("moved");
      } else if (MovingData.all(step.after()).isEmpty()) {
        outcomes.add("taken back");
      }
    }
  }
}
