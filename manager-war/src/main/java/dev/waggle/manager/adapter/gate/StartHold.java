package dev.waggle.manager.adapter.gate;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Holds a local client's request while this manager is starting. Nearly every answer depends on the
 * swarm's state, also those of the engine: which networks exist, which node has a container.
 */
final class StartHold {

  private static final long POLL_MILLIS = 25;

  /** They ask about the process. */
  private static final Set<String> OF_PROCESS = Set.of("_ping", "version", "health", "metrics");

  /** They repair a manager that finds no leader, and wait for its start by themselves. */
  private static final Set<String> OF_MEMBERSHIP = Set.of("init", "join", "leave", "unlock");

  private final Shared shared;
  private final EventLoop loop;
  private final Exchange exchange;
  private final long sinceNanos = System.nanoTime();

  StartHold(Shared shared, EventLoop loop, Exchange exchange) {
    this.shared = shared;
    this.loop = loop;
    this.exchange = exchange;
  }

  static boolean concerns(HttpRequest request, Caller caller, LeaderView leaders) {
    if (!(caller instanceof Caller.Local) || !leaders.isStarting()) {
      return false;
    }
    List<String> path;
    try {
      path = RequestPath.of(request.uri()).segments();
    } catch (RequestPath.MalformedTarget e) {
      return false;
    }
    boolean ofProcess = !path.isEmpty() && OF_PROCESS.contains(path.get(0));
    boolean ofMembership =
        path.size() == 2 && path.get(0).equals("swarm") && OF_MEMBERSHIP.contains(path.get(1));
    return !ofProcess && !ofMembership;
  }

  /**
   * Runs the action when the manager is ready or the wait is over; never if the client has left.
   */
  void then(Runnable action) {
    if (exchange.isFinished()) {
      return;
    }
    if (isOver()) {
      action.run();
    } else {
      loop.schedule(() -> then(action), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private boolean isOver() {
    Duration limit = shared.limits().startWait();
    return !shared.leaderChanges().isStartingWithin(limit)
        || System.nanoTime() - sinceNanos >= limit.toNanos();
  }
}
