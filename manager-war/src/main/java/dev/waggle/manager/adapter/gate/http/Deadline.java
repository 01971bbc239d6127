package dev.waggle.manager.adapter.gate.http;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Closes a connection after a timeout. */
public final class Deadline {
  private Deadline() {}

  /** Cancels the timer if the connection closes earlier, so that its memory is freed. */
  public static void closeAfter(Channel channel, Duration delay) {
    Future<?> timer =
        channel
            .eventLoop()
            .schedule(() -> channel.close(), delay.toMillis(), TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(_ -> timer.cancel(false));
  }
}
