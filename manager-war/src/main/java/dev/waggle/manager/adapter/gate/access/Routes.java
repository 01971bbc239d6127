package dev.waggle.manager.adapter.gate.access;

import dev.waggle.manager.adapter.gate.http.RequestPath;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.protocol.Headers;
import dev.waggle.protocol.Paths;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The route table: who may send a request, and where it is served. The first row that matches path
 * and method decides. All other paths go to the engine, which is root on the host, so only
 * operators (the local socket and remote clients) may use them. Console users need the role in the
 * last column. A stack's key gets only the {@link KeyRoutes}.
 */
public final class Routes {
  private enum Allow {
    /** Console callers only. The row is skipped for all others. */
    CONSOLE,
    LOCAL,
    /** The local socket and remote clients, but no nodes. */
    OPERATORS,
    /** Operators and managers. */
    MANAGERS,
    /** The local socket and managers, but no remote clients. */
    PEERS,
    NODES,
    /** Nodes, including those with an expired certificate that may still be renewed. */
    RENEWABLE_NODES,
    /** Nodes, including removed ones and those whose certificate cannot be renewed. */
    FORMER_NODES,
    ANYONE;

    boolean permits(Caller caller) {
      return switch (caller) {
        case Caller.Local _ -> true;
        case Caller.Remote _ -> this == OPERATORS || this == MANAGERS || this == ANYONE;
        case Caller.Unlisted unlisted when !unlisted.absent() ->
            this == FORMER_NODES || this == ANYONE;
        case Caller.Node _, Caller.Unlisted _ ->
            this == MANAGERS || this == PEERS
                ? caller.isManager()
                : this != LOCAL && this != OPERATORS;
        case Caller.Expired expired ->
            this == FORMER_NODES
                || this == ANYONE
                || this == RENEWABLE_NODES && expired.renewable();
        case Caller.ConsoleUser _, Caller.Visitor _, Caller.Denied _, Caller.Anonymous _ ->
            this == ANYONE;
      };
    }
  }

  /** The lowest role that may send the request through the console's port. */
  private enum Console {
    /** No session is needed. */
    ANYONE,
    VIEWER,
    OPERATOR,
    ADMINISTRATOR,
    NOBODY;

    Optional<ConsoleRole> role() {
      return switch (this) {
        case ANYONE, NOBODY -> Optional.empty();
        case VIEWER -> Optional.of(ConsoleRole.VIEWER);
        case OPERATOR -> Optional.of(ConsoleRole.OPERATOR);
        case ADMINISTRATOR -> Optional.of(ConsoleRole.ADMINISTRATOR);
      };
    }
  }

  private enum Served {
    HERE,
    /**
     * Here, also while the manager is starting: the request is about the process, or repairs a
     * manager that finds no leader.
     */
    HERE_EARLY,
    AT_LEADER,
    /** At the leader, but the gate does not retry: the caller does. */
    AT_LEADER_ONCE,
    /** Here; at the leader only if the caller asks for it, because it cannot reach the leader. */
    HERE_OR_RELAYED,
    /** At the leader. An operator's request goes to the engine, and handlers add swarm data. */
    WITH_ENGINE,
    AT_ENGINE
  }

  /**
   * A row of the route table.
   *
   * @param method may be "*"
   * @param path the segments, a prefix if {@code isPrefix} is set; "*" matches any one segment
   */
  record Row(
      String method,
      List<String> path,
      boolean isPrefix,
      Allow allow,
      Served served,
      Console console) {
    private static final String ANY_SUFFIX = "**";

    /** A path that ends in "/**" means itself and all below. */
    Row(String method, String path, Allow allow, Served served, Console console) {
      this(method, segments(path), path.endsWith(ANY_SUFFIX), allow, served, console);
    }

    /** Creates a row that is closed to the console. */
    Row(String method, String path, Allow allow, Served served) {
      this(method, path, allow, served, Console.NOBODY);
    }

    private static List<String> segments(String path) {
      return Arrays.stream(path.split("/"))
          .filter(segment -> !segment.isEmpty() && !segment.equals(ANY_SUFFIX))
          .toList();
    }

    boolean matches(String actualMethod, List<String> actual) {
      return (method.equals("*") || method.equals(actualMethod)) && matches(actual);
    }

    private boolean matches(List<String> actual) {
      if (isPrefix ? actual.size() < path.size() : actual.size() != path.size()) {
        return false;
      }
      for (int i = 0; i < path.size(); i++) {
        if (!path.get(i).equals("*") && !path.get(i).equals(actual.get(i))) {
          return false;
        }
      }
      return true;
    }
  }

  static final List<Row> TABLE =
      List.of(
          new Row("GET", "", Allow.CONSOLE, Served.HERE, Console.ANYONE),
          new Row("GET", "ui/**", Allow.CONSOLE, Served.HERE, Console.ANYONE),
          new Row("*", "_ping", Allow.MANAGERS, Served.HERE_EARLY),
          new Row("*", "version", Allow.MANAGERS, Served.HERE_EARLY),
          new Row("*", "info", Allow.MANAGERS, Served.HERE),
          new Row("*", "swarm/init", Allow.LOCAL, Served.HERE_EARLY),
          new Row("*", "swarm/join", Allow.LOCAL, Served.HERE_EARLY),
          new Row("*", "swarm/leave", Allow.LOCAL, Served.HERE_EARLY),
          new Row("*", "swarm/unlock", Allow.LOCAL, Served.HERE_EARLY),
          new Row("*", "swarm/**", Allow.MANAGERS, Served.AT_LEADER),
          new Row("GET", "services/*/logs", Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row("GET", "tasks/*/logs", Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row("*", "nodes/**", Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row("*", "services/**", Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row("*", "tasks/**", Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row("*", "secrets/**", Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row("*", "configs/**", Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row("GET", "networks/**", Allow.MANAGERS, Served.WITH_ENGINE, Console.ADMINISTRATOR),
          new Row("*", "networks/**", Allow.MANAGERS, Served.WITH_ENGINE),
          new Row("GET", Paths.ROOT, Allow.ANYONE, Served.HERE),
          new Row("POST", Paths.JOIN, Allow.ANYONE, Served.AT_LEADER_ONCE),
          new Row("*", Paths.RENEW, Allow.RENEWABLE_NODES, Served.AT_LEADER_ONCE),
          new Row("*", Paths.VOLUME_MOVE, Allow.OPERATORS, Served.HERE),
          new Row("*", Paths.VOLUME_MOVE_CHANGES, Allow.PEERS, Served.AT_LEADER_ONCE),
          new Row("POST", Paths.IMAGES, Allow.OPERATORS, Served.HERE),
          new Row("*", Paths.IMAGE_UPLOAD, Allow.OPERATORS, Served.HERE),
          new Row("*", Paths.IMAGE_CHANGES, Allow.PEERS, Served.AT_LEADER_ONCE),
          new Row("*", Paths.IMAGE_COPY, Allow.PEERS, Served.HERE),
          new Row("*", Paths.AGENT_IMAGES + "/**", Allow.NODES, Served.HERE),
          new Row("*", Paths.AGENT + "/**", Allow.NODES, Served.HERE_OR_RELAYED),
          // A manager that was down for long must learn that the swarm was recreated without it.
          new Row("GET", Paths.EPOCH, Allow.FORMER_NODES, Served.HERE),
          new Row("*", Paths.RAFT + "/**", Allow.PEERS, Served.HERE),
          new Row("*", Paths.VOTERS + "/**", Allow.PEERS, Served.AT_LEADER_ONCE),
          new Row("*", Paths.FOLLOWED, Allow.PEERS, Served.HERE_EARLY),
          // A backup holds the CA's key, which outlasts any client certificate or console session.
          new Row("*", Paths.BACKUP + "/**", Allow.PEERS, Served.AT_LEADER),
          new Row("*", Paths.V1 + "/local/**", Allow.LOCAL, Served.HERE),
          new Row("GET", Paths.OPENAPI, Allow.MANAGERS, Served.HERE, Console.VIEWER),
          new Row("GET", Paths.HISTORY, Allow.MANAGERS, Served.HERE, Console.VIEWER),
          new Row("GET", "events", Allow.OPERATORS, Served.HERE),
          // Sends history rows as stored, and old ones may quote a service's environment.
          new Row("GET", Paths.V1 + "/events", Allow.OPERATORS, Served.HERE, Console.ADMINISTRATOR),
          // A client or user that could create certificates or links could outlive its own access.
          new Row("POST", Paths.CLIENTS + "/**", Allow.PEERS, Served.AT_LEADER),
          new Row("POST", Paths.CONSOLE_LINKS, Allow.LOCAL, Served.HERE, Console.ADMINISTRATOR),
          new Row("POST", Paths.CONSOLE_SESSION, Allow.LOCAL, Served.HERE, Console.ANYONE),
          new Row("*", Paths.CONSOLE_SESSION, Allow.LOCAL, Served.HERE, Console.VIEWER),
          new Row(
              "*", Paths.CONSOLE_SESSIONS + "/**", Allow.LOCAL, Served.HERE, Console.ADMINISTRATOR),
          new Row("*", Paths.CONSOLE_CHANGES, Allow.PEERS, Served.AT_LEADER_ONCE),
          new Row("GET", Paths.V1 + "/view/**", Allow.MANAGERS, Served.HERE, Console.VIEWER),
          new Row("GET", Paths.V1 + "/past/**", Allow.MANAGERS, Served.HERE, Console.VIEWER),
          // Shows the task's raw error, which may quote a variable or an argument.
          new Row(
              "GET",
              Paths.V1 + "/tasks/*/explain",
              Allow.MANAGERS,
              Served.AT_LEADER,
              Console.ADMINISTRATOR),
          new Row(
              "GET",
              Paths.V1 + "/services/*/explain",
              Allow.MANAGERS,
              Served.AT_LEADER,
              Console.VIEWER),
          new Row(
              "GET",
              Paths.V1 + "/services/*/compose",
              Allow.MANAGERS,
              Served.AT_LEADER,
              Console.ADMINISTRATOR),
          new Row(
              "GET", Paths.STACKS + "/*/status", Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row(
              "GET",
              Paths.STACKS + "/*/revisions",
              Allow.MANAGERS,
              Served.AT_LEADER,
              Console.VIEWER),
          new Row(
              "GET", Paths.STACKS + "/*/changes", Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row("GET", Paths.STACKS + "/*/logs", Allow.MANAGERS, Served.HERE, Console.VIEWER),
          new Row(
              "GET", Paths.V1 + "/services/*/logs", Allow.MANAGERS, Served.HERE, Console.VIEWER),
          // It has the secrets' content, which no page of the console needs.
          new Row("*", Paths.STACKS + "/*/values/content", Allow.MANAGERS, Served.AT_LEADER),
          new Row(
              "*", Paths.STACKS + "/**", Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row("GET", Paths.SITES, Allow.MANAGERS, Served.HERE, Console.VIEWER),
          // Lists all mount sources and containers. Viewers see only pins and what blocks a task.
          new Row(
              "GET", Paths.LOCAL_VOLUMES, Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row("GET", Paths.USAGE, Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row("GET", Paths.REBALANCE, Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row("GET", Paths.OUTAGES, Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row("GET", Paths.SETTINGS, Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row("POST", Paths.V1 + "/plan", Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row("POST", Paths.V1 + "/what-if", Allow.MANAGERS, Served.AT_LEADER, Console.VIEWER),
          new Row(
              "POST",
              Paths.V1 + "/services/*/update",
              Allow.MANAGERS,
              Served.AT_LEADER,
              Console.OPERATOR),
          new Row(
              "POST",
              Paths.V1 + "/nodes/*/update",
              Allow.MANAGERS,
              Served.AT_LEADER,
              Console.OPERATOR),
          new Row(
              "POST", Paths.V1 + "/apply", Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row(
              "POST",
              Paths.V1 + "/secrets/*/replace",
              Allow.MANAGERS,
              Served.AT_LEADER,
              Console.ADMINISTRATOR),
          new Row(
              "POST",
              Paths.V1 + "/configs/*/replace",
              Allow.MANAGERS,
              Served.AT_LEADER,
              Console.ADMINISTRATOR),
          new Row("POST", Paths.SETTINGS, Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row("GET", Paths.CLIENTS, Allow.MANAGERS, Served.AT_LEADER, Console.ADMINISTRATOR),
          new Row(
              "DELETE",
              Paths.CLIENTS + "/*",
              Allow.MANAGERS,
              Served.AT_LEADER,
              Console.ADMINISTRATOR),
          new Row("*", "waggle/**", Allow.MANAGERS, Served.AT_LEADER),
          new Row("*", "health/**", Allow.OPERATORS, Served.HERE_EARLY),
          new Row("*", "metrics/**", Allow.OPERATORS, Served.HERE_EARLY),
          new Row("*", "openapi/**", Allow.LOCAL, Served.HERE),
          new Row("*", "**", Allow.OPERATORS, Served.AT_ENGINE));

  /** The routing preference in a request's headers. */
  public enum Preference {
    NOTHING,
    /** {@link Headers#READ} */
    STALE_READ,
    /** {@link Headers#RELAY} */
    RELAY
  }

  private Routes() {}

  public static Route of(Caller caller, String method, String target, Preference preference) {
    if (caller instanceof Caller.Denied denied) {
      return new Route.Refused(denied.status(), denied.message());
    }
    RequestPath path;
    try {
      path = RequestPath.of(target);
    } catch (RequestPath.MalformedTarget e) {
      return new Route.Refused(400, String.valueOf(e.getMessage()));
    }
    // Handlers join the decoded segments, and would see another path than this table.
    if (caller.isAtConsole() && path.segments().stream().anyMatch(part -> part.contains("/"))) {
      return new Route.Refused(400, "the path must not contain an encoded /");
    }
    if (caller instanceof Caller.Key key && !KeyRoutes.isOpen(key, method, path.segments())) {
      return KeyRoutes.refusal(key);
    }
    for (Row row : TABLE) {
      if (row.matches(method, path.segments())) {
        if (caller.isAtConsole()) {
          return consoleRefusal(row, caller).orElseGet(() -> served(row, method, preference));
        }
        if (row.allow() == Allow.CONSOLE) {
          continue;
        }
        if (row.served() == Served.WITH_ENGINE && caller.isOperator()) {
          return new Route.AtEngine();
        }
        return row.allow().permits(caller)
            ? served(row, method, preference)
            : refusalFor(row, caller);
      }
    }
    throw new AssertionError("the last row fits every path: " + target);
  }

  /** The refusal of a caller at the console; empty if the row is open to it. */
  private static Optional<Route> consoleRefusal(Row row, Caller caller) {
    Optional<ConsoleRole> needed = row.console().role();
    if (row.console() == Console.ANYONE || needed.filter(caller::has).isPresent()) {
      return Optional.empty();
    }
    if (caller instanceof Caller.Visitor visitor) {
      return Optional.of(visitor.refusal());
    }
    Caller.ConsoleUser consoleUser = (Caller.ConsoleUser) caller;
    return Optional.of(
        new Route.Refused(
            403,
            needed
                .map(role ->
                    "this needs the role %s, and %s has the role %s: ask an administrator for a link with that role"
                        .formatted(
                            role.apiName(), consoleUser.name(), consoleUser.role().apiName()))
                .orElse(
                    "this route is not served through the console: use the API socket on a manager")));
  }

  private static Route served(Row row, String method, Preference preference) {
    return switch (row.served()) {
      case HERE -> new Route.Here();
      case HERE_EARLY -> new Route.Here(true);
      case AT_LEADER, WITH_ENGINE ->
          preference == Preference.STALE_READ && method.equals("GET")
              ? new Route.Here()
              : new Route.AtLeader(true);
      case AT_LEADER_ONCE -> new Route.AtLeader(false);
      case HERE_OR_RELAYED ->
          preference == Preference.RELAY ? new Route.AtLeader(false) : new Route.Here();
      case AT_ENGINE -> new Route.AtEngine();
    };
  }

  private static Route refusalFor(Row row, Caller caller) {
    if (row.allow() == Allow.LOCAL || row.allow() == Allow.OPERATORS || caller.isOperator()) {
      return new Route.Refused(
          403, "this route is not served over the network: use the API socket on the node itself");
    }
    if (caller instanceof Caller.Expired) {
      return new Route.Refused(
          503,
          "this node's certificate has expired: it must renew it at a manager that lists the node");
    }
    if (caller instanceof Caller.Unlisted unlisted && !unlisted.absent()) {
      // Only agent and renewal routes get 503, to make the node try another manager. From a 503 to
      // a ping it would conclude that its new certificate's dates are wrong.
      boolean triesElsewhere = row.allow() == Allow.NODES || row.allow() == Allow.RENEWABLE_NODES;
      return new Route.Refused(triesElsewhere ? 503 : 403, KeyGuard.OTHER_KEY);
    }
    return new Route.Refused(
        403,
        !caller.nodeId().isEmpty()
            ? LocalSwarm.IS_WORKER
            : "this needs a client certificate of the swarm");
  }
}
