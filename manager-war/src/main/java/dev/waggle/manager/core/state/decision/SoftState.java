package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.ClusterState;
import java.util.Optional;

/**
 * The leader's unreplicated state, such as sessions and heartbeat times. It starts empty in each
 * term and may be lost. Confined to the control thread.
 */
public interface SoftState {
  /** Resets the soft state when this node starts to lead a term. */
  void newTerm(ClusterState state, long clusterMillis);

  /** Checks timeouts. Called at every step, even while a proposal is in flight. */
  void tick(ClusterState state, long clusterMillis);

  /** Whether something came in since the last round on which a decision could depend. */
  boolean wantsRound();

  /** When to check the clock next, in cluster time; {@link Long#MAX_VALUE} for never. */
  long nextDeadlineMillis();

  /** Why another manager should lead instead, if it should. */
  Optional<String> reasonToStepDown();
}
