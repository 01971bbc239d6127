package dev.waggle.model.object.service;

/** Where a service's newest spec stands. It is derived, and never stored. */
public enum UpdatePhase {
  /** No update is under way: the last one has completed or is paused. */
  NONE,
  /** The spec waits for the service's dependencies. */
  HELD,
  /** An update or a rollback replaces the tasks. */
  RUNNING
}
