package dev.waggle.agent.os;

import dev.waggle.agent.core.network.NetworkFailure;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * Distinguishes a system shutdown from a stop of the node's unit: both send SIGTERM. A shutdown
 * hook would be too late, because the server's own hook stops the manager concurrently.
 */
public final class SystemShutdown {
  private static final Logger LOG = System.getLogger(SystemShutdown.class.getName());

  /** The exit status of the JVM's own SIGTERM handler. */
  private static final int EXIT_STATUS = 143;

  private SystemShutdown() {}

  /** In a unit of systemd, runs {@code action} before the JVM exits for a reboot or a poweroff. */
  public static void runBefore(Runnable action) {
    if (System.getenv("INVOCATION_ID") == null) {
      return;
    }
    ClassLoader application = Thread.currentThread().getContextClassLoader();
    try {
      onSigterm(() -> {
        Thread.currentThread().setContextClassLoader(application); // by which CDI finds beans
        try {
          if (isShuttingDown()) {
            action.run();
          }
        } catch (RuntimeException | Error e) {
          LOG.log(Level.ERROR, "cannot announce the shutdown", e);
        } finally {
          Runtime.getRuntime().exit(EXIT_STATUS);
        }
      });
    } catch (ReflectiveOperationException e) {
      LOG.log(
          Level.WARNING, "cannot handle SIGTERM, so a reboot is not announced: {0}", e.toString());
    }
  }

  /** Checks the output, because the exit status is ambiguous. As root this needs no D-Bus. */
  private static boolean isShuttingDown() {
    try {
      return Programs.run("systemctl is-system-running").out().strip().equals("stopping");
    } catch (NetworkFailure e) {
      LOG.log(Level.WARNING, "cannot tell whether the machine shuts down: {0}", e.text());
      return false;
    }
  }

  /** By reflection, because the compiler's warning about sun.misc cannot be suppressed. */
  private static void onSigterm(Runnable action) throws ReflectiveOperationException {
    Class<?> signal = Class.forName("sun.misc.Signal");
    Class<?> handler = Class.forName("sun.misc.SignalHandler");
    MethodHandle run =
        MethodHandles.publicLookup()
            .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
            .bindTo(action);
    signal
        .getMethod("handle", signal, handler)
        .invoke(
            null,
            signal.getConstructor(String.class).newInstance("TERM"),
            MethodHandleProxies.asInterfaceInstance(
                handler, MethodHandles.dropArguments(run, 0, signal)));
  }
}
