package dev.waggle.node;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs a check on its own thread: when it is woken, then every second until the check is settled,
 * and otherwise every 30 s, in case an event was missed. Thread-safe.
 */
public final class Recheck implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Recheck.class.getName());

  private final Thread thread;
  private final Semaphore wakes = new Semaphore(0);
  private volatile boolean closed;

  /**
   * @param check returns true if it is settled, false if it must be retried soon
   */
  public Recheck(String name, BooleanSupplier check) {
    this(name, check, Duration.ofSeconds(1), Duration.ofSeconds(30));
  }

  Recheck(String name, BooleanSupplier check, Duration retry, Duration period) {
    this.thread = Threads.daemon(name, () -> run(check, retry, period));
  }

  public void start() {
    thread.start();
  }

  /** The check runs now and once more soon, because an event may come before its effect shows. */
  public void wake() {
    wakes.release();
  }

  private void run(BooleanSupplier check, Duration retry, Duration period) {
    boolean woken = true;
    try {
      while (!closed) {
        Duration pause = isSettled(check) && !woken ? period : retry;
        woken = wakes.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS);
        woken |= wakes.drainPermits() > 0;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isSettled(BooleanSupplier check) {
    try {
      return check.getAsBoolean();
    } catch (RuntimeException | Error e) {
      LOG.log(Level.ERROR, thread.getName() + " has failed, retrying", e);
      return false;
    }
  }

  /** Stops the thread without waiting for a running check. */
  @Override
  public void close() {
    closed = true;
    wake(); // the check may swallow the interrupt
    thread.interrupt();
  }
}
