package dev.waggle.manager.adapter.raft;

import dev.waggle.node.Hosting;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jgroups.logging.LogFactory;

/** Configures the logging of JGroups. */
final class JGroupsLogs {
  /**
   * Muted, because each refused peer would log a stack trace. The loggers are held here because a
   * garbage-collected logger loses its level.
   */
  private static final List<Logger> CONNECTIONS =
      List.of(
          Logger.getLogger(RaftPort.class.getName()),
          Logger.getLogger(RaftTransport.class.getName()));

  private static final Logger LIBRARY = Logger.getLogger("org.jgroups");

  private JGroupsLogs() {}

  /** Must run before JGroups initializes, or it would use any slf4j on the class path. */
  static void configure() {
    LogFactory.useJdkLogger(true);
    CONNECTIONS.forEach(logger -> logger.setLevel(Level.SEVERE));
    if (!Hosting.shared()) { // WildFly's own cluster logs under the same name
      LIBRARY.setLevel(Level.WARNING);
    }
  }
}
