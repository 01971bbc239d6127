package dev.waggle.manager.adapter.raft;

import dev.waggle.node.Hosting;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jgroups.logging.LogFactory;

/** Where JGroups logs, and how much. */
final class JGroupsLogs {
  /** Kept: a logger that nobody holds forgets its level. Each refused peer would print a trace. */
  private static final List<Logger> CONNECTIONS =
      List.of(
          Logger.getLogger(RaftPort.class.getName()),
          Logger.getLogger(RaftTransport.class.getName()));

  private static final Logger LIBRARY = Logger.getLogger("org.jgroups");

  private JGroupsLogs() {}

  /** Before any other class of JGroups is initialized: it would take an slf4j that is around. */
  static void configure() {
    LogFactory.useJdkLogger(true);
    CONNECTIONS.forEach(logger -> logger.setLevel(Level.SEVERE));
    if (!Hosting.shared()) { // WildFly's own cluster logs under the same name
      LIBRARY.setLevel(Level.WARNING);
    }
  }
}
