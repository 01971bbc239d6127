package dev.waggle.sim.check;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.TaskId;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.SimHost;
import java.time.Instant;

/** The invariants of one policy. They read labels and tasks, and ask none of the deciders. */
public interface PolicyCheck {
  /** The time within which a working leader must act on anything that is due. */
  long REACTS_WITHIN = 5_000;

  void applied(Step step);

  /** Called each second once this leader has been able to decide for {@link #REACTS_WITHIN}. */
  default void poll(SimManager leader) {}

  /** Called when a container starts. */
  default void started(SimHost host, TaskId task) {}

  /** Called after a restore, with the wall clock of the restored manager. */
  default void restored(ClusterState state, Instant now) {}
}
