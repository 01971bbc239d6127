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
  private final Semaphore runPermits;
  private final Semaphore admissions;
  private final Duration timeout;

  /**
   * @param maxRunning how many callers may run at the same time
   * @param maxWaiting how many more may wait
   * @param timeout how long a caller waits at most
   */
  public WorkLimiter(int maxRunning, int maxWaiting, Duration timeout) {
    this.runPermits = new Semaphore(maxRunning, true);
    this.admissions = new Semaphore(maxRunning + maxWaiting);
    this.timeout = timeout;
  }

  /** Waits for a permit, to return by {@link #release}. False on a full queue or timeout. */
  public boolean tryAcquire() {
    if (!admissions.tryAcquire()) {
      return false;
    }
    try {
      if (runPermits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        return true;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    admissions.release();
    return false;
  }

  public void release() {
    runPermits.release();
    admissions.release();
  }

  /** Runs the work on the caller's thread, or {@code refusal} if it gets no permit. */
  public <T> T run(Supplier<T> work, Supplier<T> refusal) {
    if (!tryAcquire()) {
      return refusal.get();
    }
    try {
      return work.get();
    } finally {
      release();
    }
  }

  int waiting() {
    return runPermits.getQueueLength();
  }
}
