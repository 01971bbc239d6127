package dev.waggle.sim.check;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.TaskId;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.SimHost;
import java.time.Instant;

/** The invariants of one policy. They read labels and tasks, and ask none of the deciders. */
public interface PolicyCheck {
  /** A leader that works has done what was due so long ago. */
  long REACTS_WITHIN = 5_000;

  void applied(Step step);

  /** Each second, while this leader has been able to decide for {@link #REACTS_WITHIN}. */
  default void poll(SimManager leader) {}

  /** A container starts. */
  default void started(SimHost host, TaskId task) {}

  /** The swarm goes on from a backup, on a manager with this wall clock. */
  void restored(ClusterState state, Instant now);
}
