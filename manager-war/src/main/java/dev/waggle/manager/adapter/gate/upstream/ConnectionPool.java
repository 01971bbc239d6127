package dev.waggle.manager.adapter.gate.upstream;

import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Pools the connections to the server and the leader that local clients leave behind. Most clients
 * send one request. A new connection costs the server as much as an answer, and a TLS handshake
 * many times that. Each event loop keeps a few and closes the rest. Call it only on an event loop
 * of the gate.
 */
public final class ConnectionPool {
  private static final int MAX_IDLE = 4;

  /** Idle connections to the leader expire, because it rechecks each one every second. */
  private static final long LEADER_IDLE_SECS = 60;

  private record Idle(BackendHandler back, @Nullable Future<?> expiry) {}

  private static final class PerLoop extends FastThreadLocal<Deque<Idle>> {
    @Override
    protected Deque<Idle> initialValue() {
      return new ArrayDeque<>();
    }
  }

  private final PerLoop toServer = new PerLoop();
  private final PerLoop toLeader = new PerLoop();
  private final Predicate<BackendHandler> isOutdated;

  /**
   * @param isOutdated whether a connection shows a certificate that this node has replaced
   */
  public ConnectionPool(Predicate<BackendHandler> isOutdated) {
    this.isOutdated = isOutdated;
  }

  /** Pools or closes a connection that its client no longer uses. */
  public void add(BackendHandler back) {
    Deque<Idle> queue = queueFor(back.target());
    if (queue == null || !back.isIdle() || queue.size() >= MAX_IDLE) {
      back.close();
    } else {
      queue.push(
          new Idle(back, back.target() instanceof Target.Leader ? expiry(back, queue) : null));
    }
  }

  private static Future<?> expiry(BackendHandler back, Deque<Idle> pool) {
    Runnable close =
        () -> {
          pool.removeIf(idle -> idle.back().equals(back));
          back.close();
        };
    return back.channel().eventLoop().schedule(close, LEADER_IDLE_SECS, TimeUnit.SECONDS);
  }

  /** Takes the most recently used open connection to the target; null if there is none. */
  public @Nullable BackendHandler take(Target target) {
    Deque<Idle> queue = queueFor(target);
    while (queue != null && !queue.isEmpty()) {
      Idle idle = queue.pop();
      if (idle.expiry() != null) {
        idle.expiry().cancel(false);
      }
      BackendHandler back = idle.back();
      if (back.isOpen() && back.target().equals(target) && !isOutdated.test(back)) {
        return back;
      }
      back.close();
    }
    return null;
  }

  private @Nullable Deque<Idle> queueFor(Target target) {
    return switch (target) {
      case Target.Server _ -> toServer.get();
      case Target.Leader _ -> toLeader.get();
      case Target.Engine _, Target.RemoteEngine _ -> null;
    };
  }
}
