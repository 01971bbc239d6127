package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Draft;

/**
 * One job of the control plane: adds its changes to the draft and sees what those before it added.
 * Level-triggered: deciding twice on the same state changes nothing the second time.
 */
public interface Decider {
  void decide(Draft draft, DecisionContext context);

  /**
   * When, in cluster time, it wants to decide again though nothing has changed, beside the instants
   * that the state itself names; {@link Long#MAX_VALUE} for never.
   */
  default long nextMillis() {
    return Long.MAX_VALUE;
  }
}
