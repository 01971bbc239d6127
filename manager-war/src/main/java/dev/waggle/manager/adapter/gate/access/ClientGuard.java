package dev.waggle.manager.adapter.gate.access;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.Future;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The check that a client's certificate is still valid, for each request and each open connection.
 * Runs on the event loops.
 */
public final class ClientGuard {
  private static final long POLL_MILLIS = 100;

  private static final Caller UNINFORMED =
      new Caller.Barred(
          503,
          "this manager has no contact to a leader and cannot tell whether the client's certificate was revoked: use another manager, or run \"docker info\" on its machine");

  private ClientGuard() {}

  /** The caller, unless it is a client that is not served now. */
  public static Caller checked(Caller caller, Clients clients) {
    if (caller instanceof Caller.Client && !clients.isInformed()) {
      return UNINFORMED;
    }
    return barred(caller, clients).orElse(caller);
  }

  static Optional<Caller> barred(Caller caller, Clients clients) {
    return caller instanceof Caller.Client client
        ? clients.refusal(client.name(), client.key()).map(why -> new Caller.Barred(403, why))
        : Optional.empty();
  }

  /**
   * Ends the connection, whatever it carries, when the client is served no more. It polls instead
   * of being told, since a date that passes and a leader that is silent tell nobody.
   */
  public static void watch(Channel channel, Caller.Client client, Clients clients) {
    Runnable poll =
        () -> {
          if (channel.isOpen() && checked(client, clients) instanceof Caller.Barred) {
            cut(channel);
          }
        };
    Future<?> polls =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(closed -> polls.cancel(false));
  }

  /** Closes an open connection at once, whatever waits to be written. */
  public static void cut(Channel channel) {
    // A reset: after a plain end, half the output of an exec would pass for all of it.
    channel.config().setOption(ChannelOption.SO_LINGER, 0);
    // Below TLS, whose farewell would wait for a client that does not read.
    channel.pipeline().firstContext().close();
  }
}
