package dev.waggle.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Helpers to create and stop threads. */
public final class Threads {
  private static final long IDLE_SECONDS = 30;

  private static final boolean HAS_SPARE_CARRIERS =
      Integer.getInteger("jdk.virtualThreadScheduler.parallelism", 0) >= 256;

  private Threads() {}

  /**
   * Builds threads for work that mostly waits: virtual ones if the JVM has many carriers, as the
   * launcher's has. Loading a class and reading a file keep a carrier. With one for each processor,
   * a few threads that wait for a class would leave none to the thread that they wait for.
   */
  public static Thread.Builder forWaiting(String name) {
    return (HAS_SPARE_CARRIERS ? Thread.ofVirtual() : Thread.ofPlatform().daemon()).name(name);
  }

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
   * A pool of up to {@code max} daemon threads, which end when idle. More tasks wait in order.
   * After its shutdown it drops tasks.
   */
  public static ThreadPoolExecutor pool(String name, int max) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            max,
            max,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            work -> daemon(name, work),
            new ThreadPoolExecutor.DiscardPolicy());
    pool.allowCoreThreadTimeOut(true);
    return pool;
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
