package dev.waggle.agent.app;

import dev.waggle.node.Hosting;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Exits the JVM if the node cannot start, because the app server would keep running without it. */
final class StartFailure {
  private static final Logger LOG = System.getLogger(StartFailure.class.getName());
  private static final int CANNOT_START = 1;

  private StartFailure() {}

  /** Writes one line that says why, and ends the JVM unless other applications run in it. */
  static void abort(String line) {
    LOG.log(Level.ERROR, "{0}", line);
    if (Hosting.shared()) {
      return;
    }
    System.err.println("waggle: " + line);
    // Not exit: the server may be in the middle of its start and would wait for itself.
    Runtime.getRuntime().halt(CANNOT_START);
  }
}
