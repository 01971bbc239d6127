package dev.waggle.manager.app;

import dev.waggle.node.Hosting;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Supplier;

/** Handles a failed start: logs one line for the operator and optionally exits the JVM. */
final class StartUp {
  private static final Logger LOG = System.getLogger(StartUp.class.getName());
  private static final int CANNOT_START = 1;

  private StartUp() {}

  /** Returns the result of {@code start}. Passes a failure to {@link #fail} and rethrows it. */
  static <T> T orExit(Supplier<T> start) {
    try {
      return start.get();
    } catch (RuntimeException | Error e) {
      fail(e);
      throw e;
    }
  }

  /** Logs the failure, and halts the JVM if {@code waggle.exit.on.failure} is set. */
  static void fail(Throwable cause) {
    LOG.log(Level.ERROR, "cannot start: " + line(cause));
    LOG.log(Level.DEBUG, "stack trace of the failure", cause);
    if (Boolean.getBoolean("waggle.exit.on.failure") && !Hosting.shared()) {
      // exit() would deadlock: the server's shutdown hooks wait for this thread's deployment.
      Runtime.getRuntime().halt(CANNOT_START);
    }
  }

  private static String line(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    return message.lines().findFirst().orElse(cause.toString());
  }
}
