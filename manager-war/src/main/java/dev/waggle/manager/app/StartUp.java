package dev.waggle.manager.app;

import dev.waggle.node.Hosting;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Supplier;

/**
 * The handling of a failed start: one line for the operator and, if the script asked for it, the
 * exit of the JVM.
 */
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
      // Not exit: the server's shutdown hooks wait for the deployment that this thread is in.
      Runtime.getRuntime().halt(CANNOT_START);
    }
  }

  private static String line(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    return message.lines().findFirst().orElse(cause.toString());
  }
}
