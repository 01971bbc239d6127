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
  private static final Set<String> STARTUP_CLASSES =
      Set.of("org.apache.catalina.core.StandardContext", "fish.payara.micro.impl.PayaraMicroImpl");

  private static final long POLL_MILLIS = 20;
  private static final long READY_MILLIS = 250;
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(5);

  private final Thread deployer;
  private final Set<String> markers;
  private final BooleanSupplier ready;
  private final Runnable action;
  private final Thread thread = Threads.daemon("waggle-start", this::run);
  private boolean begun;
  private boolean closed;

  private ServerStart(
      Thread deployer, Set<String> markers, BooleanSupplier ready, Runnable action) {
    this.deployer = deployer;
    this.ready = ready;
    this.markers = markers;
    this.action = action;
  }

  /**
   * Schedules {@code action} for after the startup. Call it on the deploying thread. An unknown
   * server is assumed to have finished.
   *
   * @param ready is polled after the startup, until it is true
   * @param action runs once on its own thread, unless closed first; must handle its own errors
   */
  public static ServerStart when(BooleanSupplier ready, Runnable action) {
    return when(STARTUP_CLASSES, ready, action);
  }

  /**
   * @param markers names of the classes that are on the stack while the server starts
   */
  static ServerStart when(Set<String> markers, BooleanSupplier ready, Runnable action) {
    ServerStart start = new ServerStart(Thread.currentThread(), markers, ready, action);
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
    } catch (InterruptedException _) {
      return; // closed
    }
    if (tryBegin()) {
      action.run();
    }
  }

  private boolean isStarting() {
    for (StackTraceElement frame : deployer.getStackTrace()) {
      if (markers.contains(frame.getClassName())) {
        return true;
      }
    }
    return false;
  }

  private synchronized boolean tryBegin() {
    begun = !closed;
    return begun;
  }

  private synchronized boolean closeAndCheckBegun() {
    closed = true;
    return begun;
  }

  /** Cancels the action if it has not started. Otherwise waits up to 5 s for it. */
  @Override
  public void close() {
    if (!closeAndCheckBegun()) {
      thread.interrupt();
    }
    Threads.join(JOIN_TIMEOUT, thread);
  }
}
