package dev.waggle.node;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A queue for work on a server thread: a few callers run, a few wait in order, and the rest are
 * refused at once. Each waiter holds a thread, so their number must be bounded. Thread-safe.
 */
public final class WorkLimiter {
  private final Semaphore free;
  private final Semaphore places;
  private final Duration patience;

  /**
   * @param atOnce so many have their turn
   * @param waiting so many more may wait for theirs
   * @param patience how long they do
   */
  public WorkLimiter(int atOnce, int waiting, Duration patience) {
    this.free = new Semaphore(atOnce, true);
    this.places = new Semaphore(atOnce + waiting);
    this.patience = patience;
  }

  /** Waits for a turn, which ends with {@link #giveBack}; false if there is none. */
  public boolean take() {
    if (!places.tryAcquire()) {
      return false;
    }
    try {
      if (free.tryAcquire(patience.toNanos(), TimeUnit.NANOSECONDS)) {
        return true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    places.release();
    return false;
  }

  public void giveBack() {
    free.release();
    places.release();
  }

  /** The result of the work, done in a turn on the caller's thread; without one, the refusal's. */
  public <T> T run(Supplier<T> work, Supplier<T> refusal) {
    if (!take()) {
      return refusal.get();
    }
    try {
      return work.get();
    } finally {
      giveBack();
    }
  }

  /** How many callers wait for their turn. */
  int waiting() {
    return free.getQueueLength();
  }
}
