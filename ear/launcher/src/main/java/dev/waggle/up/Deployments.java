package dev.waggle.up;

import java.util.Collection;
import java.util.List;

/**
 * Checks that the server has deployed each WAR. It goes on after a failure, and a node without its
 * agent would answer but never run a task.
 */
final class Deployments {
  private Deployments() {}

  /**
   * @param server the server's main class, after it has started
   */
  static void require(List<String> wanted, Class<?> server) throws ReflectiveOperationException {
    Object runtime =
        server.getMethod("getRuntime").invoke(server.getMethod("getInstance").invoke(null));
    require(
        wanted,
        (Collection<?>)
            runtime.getClass().getMethod("getDeployedApplicationNames").invoke(runtime));
  }

  static void require(List<String> wanted, Collection<?> deployed) {
    for (String name : wanted) {
      if (!deployed.contains(name)) {
        throw new CannotStart(
            "the server has not deployed the %s: start the node again. If that fails, see log/server.0.log"
                .formatted(name));
      }
    }
  }
}
