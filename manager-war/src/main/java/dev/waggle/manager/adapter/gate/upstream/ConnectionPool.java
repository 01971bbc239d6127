package dev.waggle.manager.adapter.gate.upstream;

import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Connections to this node's server and to the leader whose clients, of the local socket, have
 * left. Most clients send one request. For the server a connection is as much work as an answer,
 * and a TLS handshake with the leader many times that. Each event loop has its own, a few: what it
 * does not take is closed. To be called on an event loop of the gate.
 */
public final class ConnectionPool {
  private static final int MOST = 4;

  /** The leader checks the key of each connection once a second, also of an idle one. */
  private static final long AT_LEADER_SECONDS = 60;

  private record Idle(BackHandler back, @Nullable Future<?> expiry) {}

  private static final class PerLoop extends FastThreadLocal<Deque<Idle>> {
    @Override
    protected Deque<Idle> initialValue() {
      return new ArrayDeque<>();
    }
  }

  private final PerLoop toServer = new PerLoop();
  private final PerLoop toLeader = new PerLoop();
  private final Predicate<BackHandler> isOutdated;

  /**
   * @param isOutdated whether a connection shows a certificate that this node has replaced
   */
  public ConnectionPool(Predicate<BackHandler> isOutdated) {
    this.isOutdated = isOutdated;
  }

  /** Takes over a connection of which the client connection knows no more. */
  public void add(BackHandler back) {
    Deque<Idle> mine = of(back.target());
    if (mine == null || !back.isIdle() || mine.size() >= MOST) {
      back.close();
    } else {
      mine.push(new Idle(back, back.target() instanceof Target.Leader ? expiry(back, mine) : null));
    }
  }

  private static Future<?> expiry(BackHandler back, Deque<Idle> pool) {
    Runnable close =
        () -> {
          pool.removeIf(idle -> idle.back().equals(back));
          back.close();
        };
    return back.channel().eventLoop().schedule(close, AT_LEADER_SECONDS, TimeUnit.SECONDS);
  }

  /** The one that was used last: the other end has not closed it, as far as is known. */
  public @Nullable BackHandler take(Target target) {
    Deque<Idle> mine = of(target);
    while (mine != null && !mine.isEmpty()) {
      Idle idle = mine.pop();
      if (idle.expiry() != null) {
        idle.expiry().cancel(false);
      }
      BackHandler back = idle.back();
      if (back.isOpen() && back.target().equals(target) && !isOutdated.test(back)) {
        return back;
      }
      back.close();
    }
    return null;
  }

  private @Nullable Deque<Idle> of(Target target) {
    if (target instanceof Target.Server) {
      return toServer.get();
    }
    return target instanceof Target.Leader ? toLeader.get() : null;
  }
}
