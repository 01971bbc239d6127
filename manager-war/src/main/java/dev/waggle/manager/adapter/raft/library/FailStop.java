package dev.waggle.manager.adapter.raft.library;

import org.jspecify.annotations.Nullable;

/**
 * The first failure of the disk or the state machine (G8). The library logs what they throw and
 * goes on with the next entry, so that the replicas diverge. Confined to the node's thread.
 */
final class FailStop {
  private @Nullable Throwable failure;

  /** For each step that the library calls: none runs after a failure. */
  void run(Runnable step) {
    check();
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  /** After each call into the library: throws what it has swallowed. */
  void check() {
    if (failure instanceof RuntimeException e) {
      throw e;
    }
    if (failure instanceof Error e) {
      throw e;
    }
  }
}
