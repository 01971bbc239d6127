package dev.waggle.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

/** Helpers to create and stop threads. */
public final class Threads {
  private Threads() {}

  /** A thread that does not keep the JVM alive; it is not started yet. */
  public static Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Starts a daemon thread for each task. */
  public static Executor perTask(String name) {
    return work -> daemon(name, work).start();
  }

  /**
   * Interrupts the threads, then waits up to {@code timeout} for each. If the caller is interrupted
   * it returns at once, with the interrupt flag set.
   */
  public static void end(Duration timeout, Thread... threads) {
    List.of(threads).forEach(Thread::interrupt);
    join(timeout, threads);
  }

  /** Waits up to {@code timeout} for each thread. */
  public static void join(Duration timeout, Thread... threads) {
    try {
      for (Thread thread : threads) {
        thread.join(timeout.toMillis());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
