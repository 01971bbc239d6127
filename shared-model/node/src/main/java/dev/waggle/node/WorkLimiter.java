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
  private final Duration timeout;

  /**
   * @param atOnce how many callers may run at the same time
   * @param waiting how many more may wait
   * @param timeout how long a caller waits at most
   */
  public WorkLimiter(int atOnce, int waiting, Duration timeout) {
    this.free = new Semaphore(atOnce, true);
    this.places = new Semaphore(atOnce + waiting);
    this.timeout = timeout;
  }

  /** Waits for a permit, to return by {@link #giveBack}. False on a full queue or timeout. */
  public boolean take() {
    if (!places.tryAcquire()) {
      return false;
    }
    try {
      if (free.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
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

  /** Runs the work on the caller's thread, or {@code refusal} if it gets no permit. */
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

  int waiting() {
    return free.getQueueLength();
  }
}
