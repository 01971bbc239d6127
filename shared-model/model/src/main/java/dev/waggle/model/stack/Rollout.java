package dev.waggle.model.stack;

import dev.waggle.model.meta.ApiNamed;

/** The rollout state of a stack or service. */
public enum Rollout implements ApiNamed {
  CONVERGED,
  PROGRESSING,
  FAILED;

  /** The number of failures in one slot that fails the rollout. */
  public static final int ATTEMPTS = 3;
}
