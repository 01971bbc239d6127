package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.Route;
import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Holds a local client's request while this manager is starting. Nearly every answer depends on the
 * swarm's state, also those of the engine: which networks exist, which node has a container.
 */
final class StartHold {

  private static final long POLL_MILLIS = 25;

  private final GateContext context;
  private final EventLoop loop;
  private final Exchange exchange;
  private final long sinceNanos = System.nanoTime();

  StartHold(GateContext context, EventLoop loop, Exchange exchange) {
    this.context = context;
    this.loop = loop;
    this.exchange = exchange;
  }

  static boolean applies(Route route, Caller caller, LeaderView leaders) {
    return caller instanceof Caller.Local
        && !(route instanceof Route.Here here && here.duringStart())
        && leaders.isStarting();
  }

  /**
   * Runs the action when the manager is ready or the wait is over; never if the client has left.
   */
  void whenReady(Runnable action) {
    if (exchange.isFinished()) {
      return;
    }
    if (isOver()) {
      action.run();
    } else {
      loop.schedule(() -> whenReady(action), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private boolean isOver() {
    Duration limit = context.limits().startWait();
    return !context.backends().leaderChanges().isStartingWithin(limit)
        || System.nanoTime() - sinceNanos >= limit.toNanos();
  }
}
