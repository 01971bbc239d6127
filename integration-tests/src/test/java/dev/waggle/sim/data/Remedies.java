package dev.waggle.sim.data;

import dev.waggle.manager.core.commands.data.reset.CopyCommands;
import dev.waggle.manager.core.commands.data.reset.DataReset;
import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.VolumeReset;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.check.PinChecks;
import dev.waggle.sim.data.Machine.Membership;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Simulation;
import java.util.Optional;
import java.util.Set;

/** What an operator does to the data itself: resets it, removes old copies, or moves a pin. */
record Remedies(Operator operator, Fleet fleet, RowChecks rows, Set<Situation> reached) {
  /** {@code waggle volume reset}. */
  void reset(String source) {
    VolumeReset plan;
    try {
      plan = DataReset.plan(world().state(), source);
    } catch (RejectedException refused) {
      world().trace().line("operator", "no reset: " + refused.getMessage());
      return;
    }
    Command<VolumeReset> reset = DataReset.command(source, plan.nodeId());
    rows.resets(
        source,
        new NodeId(plan.nodeId()),
        () -> operator.call("resets " + source + " on " + plan.node(), reset).refusal());
    if (rows.isGivenUp(source) && fleet.hasGoneBack()) {
      // Only the machines still know these copies as old, and a task would wait for them.
      fleet.machines().stream()
          .map(Machine::disk)
          .filter(disk -> disk.isOldCopy(source))
          .forEach(disk -> disk.remove(source));
    }
  }

  /** The engine creates a directory only for a new bind or after a reset, not after a removal. */
  void createDirectories() {
    for (String source : rows.sources()) {
      if (source.startsWith("/") && rows.isGivenUp(source) && !rows.isReset(source)) {
        fleet.machines().stream()
            .map(Machine::disk)
            .filter(disk -> !disk.has(source))
            .forEach(disk -> disk.write(source, 0));
      }
    }
  }

  /** If every node has a copy that was given up, the task waits and says to delete one. */
  void makeRoom() {
    for (String source : rows.sources()) {
      String key = LocalData.named(source).key();
      if (world().state().nodes().stream().allMatch(node -> NodePins.isGivenUp(node, key))) {
        world().trace().line("operator", "removes the manager's copy of " + source);
        copies().remove(source, Optional.of(fleet.manager().host().id().value()), false, false);
        rows.requireKept(source);
      }
    }
  }

  /** Runs the {@code waggle volume rm --old} that a move has printed, however long ago. */
  void removeOldCopy(String source, Machine machine) {
    world().trace().line("operator", "removes the old copy of " + source + " on " + machine);
    try {
      copies().remove(source, Optional.of(machine.host().id().value()), true, false);
      reached.add(Situation.OLD_COPY_REMOVED);
    } catch (RejectedException refused) {
      world().trace().line("operator", "nothing is removed: " + refused.getMessage());
      if (rows.hasNewest(machine, source)) {
        reached.add(Situation.CURRENT_COPY_KEPT);
      }
    }
    rows.requireKept(source);
  }

  /** Where a swarm cannot know which copy counts, the operator moves the pin's label. */
  void nameCopies() {
    for (String source : rows.sources()) {
      newerCopyOf(source).ifPresent(this::choose);
      Machine holder = rows.holders(source).findFirst().orElse(null);
      if (holder != null
          && holder.is(Membership.IN)
          && rows.isAmbiguous(source)
          && !RestoreHold.isActive(world().state())) {
        pin(LocalData.named(source));
      }
    }
  }

  /** The last step of moving a pin. A deploy leaves a service stopped that was scaled to 0. */
  void scaleUp() {
    for (Service service : world().state().services()) {
      if (Stopped.isByHand(service.spec())) {
        operator.scale(service.name(), Stopped.replicas(service.spec()));
      }
    }
  }

  private Optional<NewerCopy> newerCopyOf(String source) {
    ClusterState state = world().state();
    return state.nodes().stream()
        .flatMap(node -> NewerCopy.of(state, node, LocalData.named(source).key()).stream())
        .findFirst();
  }

  /** Follows the message: moves the pin to the newest rows, or keeps it if it has them. */
  private void choose(NewerCopy copy) {
    String source = copy.data().source();
    if (RestoreHold.isActive(world().state())
        || rows.holders(source).findFirst().filter(one -> one.is(Membership.IN)).isEmpty()) {
      return;
    }
    reached.add(Situation.NEWER_COPY_FOUND);
    pin(copy.data());
    if (newerCopyOf(source).isPresent()) {
      copies().reuse(source);
    }
  }

  private void pin(LocalData data) {
    for (Service service : world().state().services()) {
      if (DataClaims.mounted(service.spec()).stream().anyMatch(it -> it.key().equals(data.key()))) {
        operator.scale(service.name(), 0);
      }
    }
    world().pass(SimEngine.SLOW_STOP_TAKES + Budgets.SESSION);
    // Until the stop, a task may have written to another copy.
    Machine holder = rows.holders(data.source()).findFirst().orElseThrow();
    String pin = PinChecks.PIN + data.key();
    for (NodeId node : PinChecks.holders(world().state(), data.key())) {
      if (!node.equals(holder.host().id())) {
        operator.label(node, pin, Optional.empty());
      }
    }
    operator.label(holder.host().id(), pin, Optional.of("here"));
    rows.pinnedByHand(data.source());
    reached.add(Situation.PINNED_BY_HAND);
  }

  private CopyCommands copies() {
    return new CopyCommands(new Calls(operator), fleet, new Copier(world(), fleet));
  }

  private Simulation world() {
    return operator.world();
  }

  private record Calls(Operator operator) implements Proposals {
    @Override
    public <R> R submit(Command<R> command) {
      return operator.call("releases unused pins", command).orThrow();
    }

    @Override
    public ClusterState read() {
      return operator.world().state();
    }

    @Override
    public ClusterState stale() {
      return read();
    }
  }
}
