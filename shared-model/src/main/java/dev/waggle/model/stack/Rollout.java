package dev.waggle.model.stack;

import java.util.Locale;

/** How far a stack or a service is on the way to its specs. */
public enum Rollout {
  CONVERGED,
  PROGRESSING,
  FAILED;

  /** So many failures of a slot fail the rollout. */
  public static final int ATTEMPTS = 3;

  public String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
