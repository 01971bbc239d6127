package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** A queue for work that takes a processor: one caller runs, a few wait in order, the rest not. */
final class OneAtATime {
  private final Semaphore admitted;
  private final Semaphore running = new Semaphore(1, true);
  private final Rejection busy;

  OneAtATime(int mostWaiting, Rejection busy) {
    this.admitted = new Semaphore(1 + mostWaiting);
    this.busy = busy;
  }

  /**
   * Runs the work on the caller's thread.
   *
   * @throws RejectedException at once if too many wait
   */
  <T> T run(Supplier<T> work) {
    if (!admitted.tryAcquire()) {
      throw new RejectedException(busy);
    }
    try {
      running.acquire();
      try {
        return work.get();
      } finally {
        running.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RejectedException(busy);
    } finally {
      admitted.release();
    }
  }

  /** How many callers wait for their turn. */
  int waiting() {
    return running.getQueueLength();
  }
}
