package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.state.decision.Command;

/**
 * Runs forecasts on the leader, one at a time. All methods block, so only request threads may call
 * them. A forecast reads the state when its turn comes. They throw {@code RejectedException} if the
 * request is refused or too many forecasts are queued.
 */
public interface Forecaster {

  Plan plan(Command<?> command);

  Plan whatIf(WhatIf question);

  /**
   * Forecasts the loss of this node, or of each node if the reference is empty.
   *
   * @param drained whether it is only drained, so that no manager is lost
   */
  Outage.OfNodes outages(String node, boolean drained);
}
