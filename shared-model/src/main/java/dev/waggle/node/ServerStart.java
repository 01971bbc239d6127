package dev.waggle.node;

import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Begins what an application does by itself once the server is done with its start. At the end of
 * that start the server closes the archives that the application's classes are read from: a thread
 * that loads one at that moment fails with {@code zip file closed}, and a class whose first use
 * fails so can never be used again. So nothing of the application runs before.
 */
public final class ServerStart implements AutoCloseable {
  /** At work on the thread that starts an application, until the server is done with it. */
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
   * To be called while the server starts the application, on the thread that does. A server that is
   * not known is taken to be done.
   *
   * @param begin run once, on a thread of its own, unless this is closed before; handles what goes
   *     wrong in it
   */
  public static ServerStart then(Runnable begin) {
    return then(STARTING, begin);
  }

  /** The same, and not before {@code ready} holds, which is polled. */
  public static ServerStart when(BooleanSupplier ready, Runnable begin) {
    return then(STARTING, ready, begin);
  }

  /**
   * @param starting names of the classes that are at work as long as the server starts
   */
  static ServerStart then(Set<String> starting, Runnable begin) {
    return then(starting, () -> true, begin);
  }

  private static ServerStart then(Set<String> starting, BooleanSupplier ready, Runnable begin) {
    ServerStart start = new ServerStart(Thread.currentThread(), starting, ready, begin);
    start.isStarting(); // the waiting thread finds every class that it needs loaded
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

  /** What has not begun never will; what is beginning is waited for. */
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
