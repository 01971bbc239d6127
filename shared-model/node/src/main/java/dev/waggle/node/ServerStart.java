package dev.waggle.node;

import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Delays an application's background work until the server has finished starting it. At the end of
 * its startup the server closes the application's archives. A thread that loads a class at that
 * moment fails with {@code zip file closed}, and that class can never be used again.
 */
public final class ServerStart implements AutoCloseable {
  /** Classes that are on the deploying thread's stack until the server has finished. */
  private static final Set<String> STARTING =
      Set.of("org.apache.catalina.core.StandardContext", "fish.payara.micro.impl.PayaraMicroImpl");

  private static final long POLL_MILLIS = 20;
  private static final long READY_MILLIS = 250;
  private static final Duration END = Duration.ofSeconds(5);

  private final Thread starter;
  private final Set<String> starting;
  private final BooleanSupplier ready;
  private final Runnable begin;
  private final Thread thread = Threads.daemon("waggle-start", this::run);
  private boolean begun;
  private boolean closed;

  private ServerStart(Thread starter, Set<String> starting, BooleanSupplier ready, Runnable begin) {
    this.starter = starter;
    this.ready = ready;
    this.starting = starting;
    this.begin = begin;
  }

  /**
   * Schedules {@code begin} for after the startup. Call it on the deploying thread. An unknown
   * server is assumed to have finished.
   *
   * @param begin runs once on its own thread, unless closed first; must handle its own errors
   */
  public static ServerStart then(Runnable begin) {
    return then(STARTING, begin);
  }

  /** Like {@link #then}, but also polls until {@code ready} is true. */
  public static ServerStart when(BooleanSupplier ready, Runnable begin) {
    return then(STARTING, ready, begin);
  }

  /**
   * @param starting names of the classes that are on the stack while the server starts
   */
  static ServerStart then(Set<String> starting, Runnable begin) {
    return then(starting, () -> true, begin);
  }

  private static ServerStart then(Set<String> starting, BooleanSupplier ready, Runnable begin) {
    ServerStart start = new ServerStart(Thread.currentThread(), starting, ready, begin);
    start.isStarting(); // preloads the classes that the waiting thread needs
    start.thread.start();
    return start;
  }

  private void run() {
    try {
      while (isStarting()) {
        Thread.sleep(POLL_MILLIS);
      }
      while (!ready.getAsBoolean()) {
        Thread.sleep(READY_MILLIS);
      }
    } catch (InterruptedException e) {
      return; // closed
    }
    if (mayBegin()) {
      begin.run();
    }
  }

  private boolean isStarting() {
    for (StackTraceElement frame : starter.getStackTrace()) {
      if (starting.contains(frame.getClassName())) {
        return true;
      }
    }
    return false;
  }

  private synchronized boolean mayBegin() {
    begun = !closed;
    return begun;
  }

  private synchronized boolean hasBegun() {
    closed = true;
    return begun;
  }

  /** Cancels the action if it has not started. Otherwise waits up to 5 s for it. */
  @Override
  public void close() {
    if (!hasBegun()) {
      thread.interrupt();
    }
    try {
      thread.join(END.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
