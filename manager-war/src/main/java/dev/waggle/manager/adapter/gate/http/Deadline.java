package dev.waggle.manager.adapter.gate.http;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The time when a connection is closed if it has not ended before. */
public final class Deadline {
  private Deadline() {}

  /** A connection that ends before is forgotten at once: its timer would keep all it holds. */
  public static void closes(Channel channel, Duration after) {
    Future<?> timer =
        channel
            .eventLoop()
            .schedule(() -> channel.close(), after.toMillis(), TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(closed -> timer.cancel(false));
  }
}
