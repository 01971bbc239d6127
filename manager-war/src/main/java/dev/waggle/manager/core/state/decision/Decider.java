package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Draft;

/**
 * A reconciler of the control plane. It adds changes to the draft, and sees earlier deciders' ones.
 * Level-triggered: deciding twice on the same state changes nothing the second time.
 */
public interface Decider {
  void decide(Draft draft, DecisionContext context);

  /**
   * Returns the cluster time at which to run again even if nothing changes, in addition to the
   * deadlines stored in the state; {@link Long#MAX_VALUE} for never.
   */
  default long nextMillis() {
    return Long.MAX_VALUE;
  }
}
