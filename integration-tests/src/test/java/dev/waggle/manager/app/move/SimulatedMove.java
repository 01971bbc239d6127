package dev.waggle.manager.app.move;

import dev.waggle.manager.core.commands.data.move.MoveChange;
import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.PullReport;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Simulation;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Runs the real {@link MoveDriver}, which only its package sees, in a simulation's time. */
public record SimulatedMove(Operator operator, NodeDisks disks, DataTransport transport) {
  private static final long POLL_MILLIS = 250;

  /** Throws a {@code RejectedException} if the move is refused or taken back. */
  public VolumeMovePlan run(String item, NodeId to) {
    Simulation world = operator.world();
    MoveDriver.Swarm swarm =
        new MoveDriver.Swarm() {
          @Override
          public MoveChange.Committed submit(MoveChange change) {
            AtomicReference<PullReport> pull = new AtomicReference<>();
            Command<String> command = (draft, context) -> change.decide(draft, context, pull::set);
            String id = operator.call(change.toString(), command).orThrow();
            return new MoveChange.Committed(
                id, state().appliedIndex(), Optional.ofNullable(pull.get()));
          }

          @Override
          public ClusterState state() {
            return world.state();
          }

          @Override
          public long nowMillis() {
            return world.now();
          }

          @Override
          public void pause() {
            world.pass(POLL_MILLIS);
          }
        };
    try {
      return new MoveDriver(swarm, disks, transport, (_, _, _, _) -> {})
          .run(item, to.value(), false);
    } catch (InterruptedException e) {
      throw new AssertionError("nothing interrupts a simulation", e);
    }
  }
}
