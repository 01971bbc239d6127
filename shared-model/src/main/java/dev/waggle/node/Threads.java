package dev.waggle.node;

import java.time.Duration;
import java.util.List;

/** How the parts of a node begin and end their threads. */
public final class Threads {
  private Threads() {}

  /** A thread that does not keep the JVM alive; it is not started yet. */
  public static Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Interrupts all of them, then waits for the end of each, at most so long. If the caller is
   * interrupted it returns at once, with the interrupt flag set.
   */
  public static void end(Duration atMost, Thread... threads) {
    List.of(threads).forEach(Thread::interrupt);
    join(atMost, threads);
  }

  /** Waits for each of them that long at most. */
  public static void join(Duration atMost, Thread... threads) {
    try {
      for (Thread thread : threads) {
        thread.join(atMost.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
