package dev.waggle.manager.adapter.gate.access;

import dev.waggle.protocol.Paths;
import java.util.List;
import java.util.stream.Stream;

/**
 * The only routes that are open to a stack's key. A resource whose path does not name the stack
 * narrows its answer by {@code KeyScope}, and the leader puts each write under {@code KeyRule}.
 */
final class KeyRoutes {
  private static final String OWN = "{stack}";
  private static final String STACK = Paths.STACKS + "/" + OWN + "/";

  /** Each is a method and the segments of a path, in which "*" matches any one. */
  private static final List<List<String>> OPEN =
      Stream.of(
              "GET /_ping",
              "HEAD /_ping",
              "GET /version",
              "POST " + STACK + "plan",
              "POST " + STACK + "deploy",
              "POST " + STACK + "rollback/plan",
              "POST " + STACK + "rollback",
              "POST " + STACK + "stop",
              "POST " + STACK + "start",
              "POST " + STACK + "restart",
              "POST " + STACK + "run",
              "GET " + STACK + "defaults",
              "GET " + STACK + "kept",
              "GET " + STACK + "values",
              "POST " + STACK + "values/plan",
              "POST " + STACK + "values",
              "GET " + STACK + "progress",
              "GET " + STACK + "status",
              "GET " + STACK + "revisions",
              "GET " + STACK + "changes",
              "GET " + STACK + "logs",
              "POST " + Paths.SITES + "/check/" + OWN,
              "GET " + Paths.SITES,
              "GET " + Paths.IMAGES,
              "GET " + Paths.IMAGE_UPLOAD,
              "POST " + Paths.IMAGE_UPLOAD,
              "GET /services",
              "GET /services/*",
              "GET /services/*/logs",
              "GET " + Paths.V1 + "/services/*/explain",
              "GET /tasks",
              "GET /tasks/*",
              "GET /tasks/*/logs",
              // Only the key's own runs
              "POST " + Paths.RUNS + "/*/create",
              "POST " + Paths.RUNS + "/*/start/*",
              "POST " + Paths.RUNS + "/*/renew",
              "DELETE /services/*",
              "GET /containers/*/json",
              "POST /containers/*/attach",
              "POST /containers/*/resize")
          .map(route -> List.of(route.split(" ?/")))
          .toList();

  private KeyRoutes() {}

  static boolean isOpen(Caller.Key key, String method, List<String> path) {
    // The server and the engine would split these, and serve another path than this table has seen.
    return path.stream().allMatch(segment -> segment.matches("\\w[\\w.-]*"))
        && OPEN.stream()
            .filter(route -> route.size() == path.size() + 1 && route.getFirst().equals(method))
            .anyMatch(route -> matches(route.subList(1, route.size()), path, key.stack()));
  }

  private static boolean matches(List<String> route, List<String> path, String stack) {
    for (int i = 0; i < route.size(); i++) {
      String wanted = route.get(i).equals(OWN) ? stack : route.get(i);
      if (!wanted.equals("*") && !wanted.equals(path.get(i))) {
        return false;
      }
    }
    return true;
  }

  static Route refusal(Caller.Key key) {
    return new Route.Refused(
        403,
        "client %s has a key for the stack %s, and may only deploy, run and read that, but not get its values. If you meant another stack, name this one; else ask an administrator"
            .formatted(key.name(), key.stack()));
  }
}
