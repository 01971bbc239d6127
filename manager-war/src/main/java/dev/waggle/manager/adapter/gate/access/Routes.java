package dev.waggle.manager.adapter.gate.access;

import dev.waggle.dispatch.Headers;
import dev.waggle.dispatch.Paths;
import dev.waggle.manager.adapter.gate.http.RequestPath;
import dev.waggle.manager.core.cluster.LocalSwarm;
import java.util.Arrays;
import java.util.List;

/**
 * The table of what is open to whom and where it is served. The first row that fits the path and
 * the method decides; what no row names is the engine's, and the engine is root on the host, so it
 * is open to operators only.
 */
public final class Routes {
  private enum Open {
    LOCAL,
    /** Also clients on other machines, but no node. */
    OPERATORS,
    /** Operators and managers. */
    MANAGERS,
    /** The same without clients. */
    PEERS,
    NODES,
    /** Also those whose certificate has expired, for as long as the swarm waits for them. */
    AWAITED_NODES,
    /** Also those that were removed, and those whose certificate has expired for good. */
    FORMER_NODES,
    ANYONE;

    boolean to(Caller caller) {
      if (caller instanceof Caller.Local) {
        return true;
      }
      if (caller instanceof Caller.Client) {
        return this == OPERATORS || this == MANAGERS || this == ANYONE;
      }
      if (caller instanceof Caller.Node) {
        return this == MANAGERS || this == PEERS
            ? caller.isManager()
            : this != LOCAL && this != OPERATORS;
      }
      if (caller instanceof Caller.Expired expired) {
        return this == FORMER_NODES
            || this == ANYONE
            || this == AWAITED_NODES && expired.renewable();
      }
      return this == ANYONE;
    }
  }

  private enum Served {
    HERE,
    /**
     * Here, also while the manager is starting: the request is about the process, or repairs a
     * manager that finds no leader.
     */
    AT_ONCE,
    AT_LEADER,
    /** The same, but the gate does not send it again: the caller does. */
    AT_LEADER_ONCE,
    /** Here; at the leader only if the caller asks for it, because it cannot reach the leader. */
    HERE_OR_RELAYED,
    /** At the leader; for an operator at the engine, whose handlers add the swarm's part. */
    WITH_ENGINE,
    AT_ENGINE
  }

  /**
   * A row of the table.
   *
   * @param method may be "*"
   * @param path its segments, beginning with which is enough if {@code below}
   */
  record Row(String method, List<String> path, boolean below, Open open, Served served) {
    private static final String BELOW = "**";

    /** A path that ends in "/**" means itself and all below. */
    Row(String method, String path, Open open, Served served) {
      this(method, segments(path), path.endsWith(BELOW), open, served);
    }

    private static List<String> segments(String path) {
      return Arrays.stream(path.split("/"))
          .filter(segment -> !segment.isEmpty() && !segment.equals(BELOW))
          .toList();
    }

    boolean fits(String askedMethod, List<String> asked) {
      return (method.equals("*") || method.equals(askedMethod)) && fits(asked);
    }

    private boolean fits(List<String> asked) {
      int length = path.size();
      return below
          ? asked.size() >= length && asked.subList(0, length).equals(path)
          : asked.equals(path);
    }
  }

  static final List<Row> TABLE =
      List.of(
          new Row("*", "_ping", Open.MANAGERS, Served.AT_ONCE),
          new Row("*", "version", Open.MANAGERS, Served.AT_ONCE),
          new Row("*", "info", Open.MANAGERS, Served.HERE),
          new Row("*", "swarm/init", Open.LOCAL, Served.AT_ONCE),
          new Row("*", "swarm/join", Open.LOCAL, Served.AT_ONCE),
          new Row("*", "swarm/leave", Open.LOCAL, Served.AT_ONCE),
          new Row("*", "swarm/unlock", Open.LOCAL, Served.AT_ONCE),
          new Row("*", "swarm/**", Open.MANAGERS, Served.AT_LEADER),
          new Row("*", "nodes/**", Open.MANAGERS, Served.AT_LEADER),
          new Row("*", "services/**", Open.MANAGERS, Served.AT_LEADER),
          new Row("*", "tasks/**", Open.MANAGERS, Served.AT_LEADER),
          new Row("*", "secrets/**", Open.MANAGERS, Served.AT_LEADER),
          new Row("*", "configs/**", Open.MANAGERS, Served.AT_LEADER),
          new Row("*", "networks/**", Open.MANAGERS, Served.WITH_ENGINE),
          new Row("GET", Paths.ROOT, Open.ANYONE, Served.HERE),
          new Row("POST", Paths.JOIN, Open.ANYONE, Served.AT_LEADER_ONCE),
          new Row("*", Paths.RENEW, Open.AWAITED_NODES, Served.AT_LEADER_ONCE),
          new Row("*", Paths.AGENT + "/**", Open.NODES, Served.HERE_OR_RELAYED),
          // Managers that were off for long must hear of a swarm that was recreated without them.
          new Row("GET", Paths.EPOCH, Open.FORMER_NODES, Served.HERE),
          new Row("*", Paths.RAFT + "/**", Open.PEERS, Served.HERE),
          new Row("*", Paths.SEAT + "/**", Open.PEERS, Served.AT_LEADER_ONCE),
          new Row("*", Paths.V1 + "/local/**", Open.LOCAL, Served.HERE),
          new Row("GET", Paths.OPENAPI, Open.MANAGERS, Served.HERE),
          new Row("GET", Paths.HISTORY, Open.MANAGERS, Served.HERE),
          new Row("GET", "events", Open.OPERATORS, Served.HERE),
          new Row("GET", Paths.V1 + "/events", Open.OPERATORS, Served.HERE),
          // A client that made certificates would outlast its own.
          new Row("POST", Paths.CLIENTS + "/**", Open.PEERS, Served.AT_LEADER),
          new Row("*", "waggle/**", Open.MANAGERS, Served.AT_LEADER),
          new Row("*", "health/**", Open.OPERATORS, Served.AT_ONCE),
          new Row("*", "metrics/**", Open.OPERATORS, Served.AT_ONCE),
          new Row("*", "openapi/**", Open.LOCAL, Served.HERE),
          new Row("*", "**", Open.OPERATORS, Served.AT_ENGINE));

  /** What the request asks for beside its path. */
  public enum Wish {
    NOTHING,
    /** {@link Headers#READ} */
    STALE_READ,
    /** {@link Headers#RELAY} */
    RELAY
  }

  private Routes() {}

  public static Route of(Caller caller, String method, String target, Wish wish) {
    if (caller instanceof Caller.Barred barred) {
      return new Route.Refused(barred.status(), barred.message());
    }
    RequestPath path;
    try {
      path = RequestPath.of(target);
    } catch (RequestPath.MalformedTarget e) {
      return new Route.Refused(400, String.valueOf(e.getMessage()));
    }
    for (Row row : TABLE) {
      if (row.fits(method, path.segments())) {
        if (row.served() == Served.WITH_ENGINE && caller.isOperator()) {
          return new Route.AtEngine();
        }
        return row.open().to(caller) ? served(row, method, wish) : refused(row, caller);
      }
    }
    throw new AssertionError("the last row fits every path: " + target);
  }

  private static Route served(Row row, String method, Wish wish) {
    return switch (row.served()) {
      case HERE -> new Route.Here();
      case AT_ONCE -> new Route.Here(true);
      case AT_LEADER, WITH_ENGINE ->
          wish == Wish.STALE_READ && method.equals("GET")
              ? new Route.Here()
              : new Route.AtLeader(true);
      case AT_LEADER_ONCE -> new Route.AtLeader(false);
      case HERE_OR_RELAYED -> wish == Wish.RELAY ? new Route.AtLeader(false) : new Route.Here();
      case AT_ENGINE -> new Route.AtEngine();
    };
  }

  private static Route refused(Row row, Caller caller) {
    if (row.open() == Open.LOCAL || row.open() == Open.OPERATORS || caller.isOperator()) {
      return new Route.Refused(
          403, "this route is not served over the network: use the API socket on the node itself");
    }
    if (caller instanceof Caller.Expired) {
      return new Route.Refused(
          503,
          "this node's certificate has expired: it must renew it at a manager that lists the node");
    }
    return new Route.Refused(
        403,
        caller instanceof Caller.Node
            ? LocalSwarm.WORKER_CANNOT_TELL
            : "this needs a client certificate of the swarm");
  }
}
