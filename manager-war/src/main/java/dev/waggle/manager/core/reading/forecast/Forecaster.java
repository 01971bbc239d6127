package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.state.decision.Command;

/**
 * Port: forecasts on the leader, one at a time. Both calls block and are for request threads only.
 * They read the state when it is their turn, and throw {@code RejectedException} with the refusal
 * of what is asked, or if too many forecasts wait.
 */
public interface Forecaster {

  Plan plan(Command<?> command);

  Plan whatIf(WhatIf question);
}
