package dev.waggle.manager.core.rules.diagnosis;

import dev.waggle.model.meta.ApiNamed;

/** The current health of an object, worst first. Past problems do not count. */
public enum Health implements ApiNamed {
  /** Broken. */
  BAD,
  /** Degraded, and may not recover by itself. */
  WARN,
  /** Starting, stopping or updating. */
  BUSY,
  OK,
  /** Nothing is expected of it: scaled to zero, done, drained, unused, or an earlier task. */
  IDLE;

  public boolean isProblem() {
    return this == BAD || this == WARN;
  }

  public boolean isAsWanted() {
    return this == OK || this == IDLE;
  }

  public Health orWorse(Health other) {
    return compareTo(other) <= 0 ? this : other;
  }
}
