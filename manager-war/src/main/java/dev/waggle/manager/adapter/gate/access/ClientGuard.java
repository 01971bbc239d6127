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

  private static final Caller NO_LEADER =
      new Caller.Denied(
          503,
          "this manager has no contact to a leader and cannot tell whether the client's certificate was revoked: use another manager, or run \"docker info\" on its machine");

  private ClientGuard() {}

  /**
   * Returns the caller, or a {@code Denied} one if it is a client that must be refused now. A
   * client whose certificate is for one stack becomes a {@code Key}.
   */
  public static Caller check(Caller presented, Clients clients) {
    if (presented instanceof Caller.Remote && !clients.isUpToDate()) {
      return NO_LEADER;
    }
    Caller caller =
        presented instanceof Caller.Client client
            ? clients
                .stackOf(client.name())
                .<Caller>map(stack -> new Caller.Key(client.name(), client.key(), stack))
                .orElse(client)
            : presented;
    return denied(caller, clients).orElse(caller);
  }

  static Optional<Caller> denied(Caller caller, Clients clients) {
    return caller instanceof Caller.Remote client
        ? clients
            .refusal(client.name(), client.storedKey())
            .map(reason -> new Caller.Denied(403, reason))
        : Optional.empty();
  }

  /**
   * Resets the connection, even in mid-stream, once the client must be refused. This polls, because
   * no event signals an expired certificate or a lost leader.
   */
  public static void watch(Channel channel, Caller.Remote client, Clients clients) {
    Runnable poll =
        () -> {
          if (channel.isOpen() && check(client, clients) instanceof Caller.Denied) {
            reset(channel);
          }
        };
    Future<?> polls =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(_ -> polls.cancel(false));
  }

  /** Closes an open connection at once, and discards pending writes. */
  public static void reset(Channel channel) {
    // Send a TCP reset: after a normal close, truncated exec output would look complete.
    channel.config().setOption(ChannelOption.SO_LINGER, 0);
    // Bypass TLS, whose close_notify would wait for a client that does not read.
    channel.pipeline().firstContext().close();
  }
}
