package dev.waggle.manager.adapter.gate.upstream;

import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tests the leader by a new TLS handshake if a read on a pooled connection gets no prompt answer.
 * This distinguishes a slow leader from a frozen or unreachable one. Resending the read would
 * double a busy leader's work. Confined to the connection's event loop.
 */
final class LeaderProbe {
  private static final long DELAY_MILLIS = 500;

  private final BackendHandler pooled;
  private final Runnable onAlive;
  private final Consumer<Throwable> onDead;
  private final Future<?> timer;
  private boolean cancelled;

  /** Calls one of {@code onAlive} and {@code onDead}, unless it is cancelled before. */
  LeaderProbe(Dialer dialer, BackendHandler pooled, Runnable onAlive, Consumer<Throwable> onDead) {
    this.pooled = pooled;
    this.onAlive = onAlive;
    this.onDead = onDead;
    EventLoop loop = pooled.channel().eventLoop();
    Runnable dial = () -> dialer.dial(pooled.target(), loop).addListener(this::onDialed);
    this.timer = loop.schedule(dial, DELAY_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void onDialed(Future<?> dial) {
    if (dial.getNow() instanceof BackendHandler fresh) {
      fresh.close();
    }
    if (cancelled) {
      return;
    }
    if (!dial.isSuccess()) {
      onDead.accept(dial.cause());
    } else if (hasDelivered()) {
      onAlive.run();
    } else {
      onDead.accept(new IOException("the request was not acknowledged"));
    }
  }

  /** Whether TCP acknowledged the request. A firewall may drop only this one connection. */
  private boolean hasDelivered() {
    return pooled.isOpen() && ((EpollSocketChannel) pooled.channel()).tcpInfo().unacked() == 0;
  }

  void cancel() {
    cancelled = true;
    timer.cancel(false);
  }
}
