package dev.waggle.manager.adapter.raft.library;

import org.jspecify.annotations.Nullable;

/**
 * Remembers the first failure of the disk or the state machine. jgroups-raft only logs it and
 * applies the next entry, so replicas would diverge. Confined to the Raft thread.
 */
final class FailStop {
  private @Nullable Throwable failure;

  /** Runs a callback from the library, unless an earlier one has failed. */
  void run(Runnable step) {
    check();
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  /** Rethrows a failure that the library swallowed. Call it after each call into the library. */
  void check() {
    if (failure instanceof RuntimeException e) {
      throw e;
    }
    if (failure instanceof Error e) {
      throw e;
    }
  }
}
