package dev.waggle.model.stack;

import java.util.Locale;

/** The rollout state of a stack or service. */
public enum Rollout {
  CONVERGED,
  PROGRESSING,
  FAILED;

  /** The number of failures in one slot that fails the rollout. */
  public static final int ATTEMPTS = 3;

  public String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
