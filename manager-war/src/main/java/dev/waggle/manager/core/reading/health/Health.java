package dev.waggle.manager.core.reading.health;

import java.util.Locale;

/** How something is doing now, worst first. What went wrong and is over does not count. */
public enum Health {
  /** Broken. */
  BAD,
  /** Not as wanted, and it may stay so. */
  WARN,
  /** On its way: it starts, stops or updates. */
  BUSY,
  OK,
  /** Nothing is expected of it: scaled to zero, done, drained, unused, or an earlier task. */
  IDLE;

  /** The word of the API. */
  public String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }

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
