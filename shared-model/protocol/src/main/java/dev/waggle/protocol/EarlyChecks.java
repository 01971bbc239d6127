package dev.waggle.protocol;

/** Lets a node check a starting task's health every second, and says what a pass is worth. */
public enum EarlyChecks {
  /** An early pass counts like any other. */
  TRUSTED,
  /** After an early pass the task serves, but an update waits until it passes a regular check. */
  PROVISIONAL
}
